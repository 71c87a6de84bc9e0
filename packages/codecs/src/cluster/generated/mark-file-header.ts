// SPDX-License-Identifier: Apache-2.0
/** MarkFileHeader, generated from tools/codegen/tables/cluster/files.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  dataEnd,
  describeMessage,
  fieldTooShortError,
  NO_BUFFER,
  putAsciiData,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

export const MARK_FILE_HEADER_VERSION_OFFSET = 0;
export const MARK_FILE_HEADER_COMPONENT_TYPE_OFFSET = 4;
export const MARK_FILE_HEADER_ACTIVITY_TIMESTAMP_OFFSET = 8;
export const MARK_FILE_HEADER_START_TIMESTAMP_OFFSET = 16;
export const MARK_FILE_HEADER_PID_OFFSET = 24;
export const MARK_FILE_HEADER_CANDIDATE_TERM_ID_OFFSET = 32;
export const MARK_FILE_HEADER_ARCHIVE_STREAM_ID_OFFSET = 40;
export const MARK_FILE_HEADER_SERVICE_STREAM_ID_OFFSET = 44;
export const MARK_FILE_HEADER_CONSENSUS_MODULE_STREAM_ID_OFFSET = 48;
export const MARK_FILE_HEADER_INGRESS_STREAM_ID_OFFSET = 52;
export const MARK_FILE_HEADER_MEMBER_ID_OFFSET = 56;
export const MARK_FILE_HEADER_SERVICE_ID_OFFSET = 60;
export const MARK_FILE_HEADER_HEADER_LENGTH_OFFSET = 64;
export const MARK_FILE_HEADER_ERROR_BUFFER_LENGTH_OFFSET = 68;
export const MARK_FILE_HEADER_CLUSTER_ID_OFFSET = 72;
const TEMPLATE_ID = 200;
const BLOCK_LENGTH = 128;
const SCHEMA_ID = 110;
const SCHEMA_VERSION = 2;

/** The empty groups and data behind the fixed fields of a MarkFileHeader. */
const EMPTY_TAIL = new Uint8Array(24);

/** The fields of MarkFileHeader as a plain object. */
export interface MarkFileHeaderFields {
  readonly version: number;
  readonly componentType: number;
  readonly activityTimestamp: number;
  readonly startTimestamp: number;
  readonly pid: number;
  readonly candidateTermId: number;
  readonly archiveStreamId: number;
  readonly serviceStreamId: number;
  readonly consensusModuleStreamId: number;
  readonly ingressStreamId: number;
  readonly memberId: number;
  readonly serviceId: number;
  readonly headerLength: number;
  readonly errorBufferLength: number;
  readonly clusterId: number;
  readonly aeronDirectory: string;
  readonly controlChannel: string;
  readonly ingressChannel: string;
  readonly serviceName: string;
  readonly authenticator: string;
  readonly servicesClusterDir: string;
}

/**
 * Start of a mark file, after a message header.
 *
 * @source aeron-cluster-mark-codecs.xml template 200
 */
export class MarkFileHeaderFlyweight implements SbeFlyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  messageStart = 0;
  offset = 0;
  actingBlockLength = BLOCK_LENGTH;
  actingVersion = SCHEMA_VERSION;

  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number): this {
    buffer.putUint16(offset, BLOCK_LENGTH);
    buffer.putUint16(offset + 2, TEMPLATE_ID);
    buffer.putUint16(offset + 4, SCHEMA_ID);
    buffer.putUint16(offset + 6, SCHEMA_VERSION);
    buffer.putUint8Array(offset + 8 + BLOCK_LENGTH, EMPTY_TAIL);
    return this.wrap(buffer, offset);
  }

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.wrapWithoutHeader(
      buffer,
      offset + 8,
      buffer.view.getUint16(offset, true),
      buffer.view.getUint16(offset + 6, true),
    );
    this.messageStart = offset;
    return this;
  }

  wrapWithoutHeader(buffer: AtomicBuffer, offset: number, blockLength = BLOCK_LENGTH, version = SCHEMA_VERSION): this {
    this.buffer = buffer;
    this.messageStart = offset;
    this.offset = offset;
    this.actingBlockLength = blockLength;
    this.actingVersion = version;
    return this;
  }

  /** Semantic version of the file. Written last, so 0 means that it is not ready. -1: the start failed. */
  get version(): number {
    return this.buffer.getInt32(this.offset);
  }

  set version(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  /** One of ClusterComponentType. */
  get componentType(): number {
    return this.buffer.getInt32(this.offset + 4);
  }

  set componentType(value: number) {
    this.buffer.putInt32(this.offset + 4, value);
  }

  /** Epoch, ms. -1 after a clean exit. */
  get activityTimestamp(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set activityTimestamp(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  /** Epoch, ms. */
  get startTimestamp(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set startTimestamp(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  get pid(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set pid(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** Old releases stored it here. Now it is in the node state. */
  get candidateTermId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 32);
  }

  set candidateTermId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 32, value);
  }

  get archiveStreamId(): number {
    return this.buffer.getInt32(this.offset + 40);
  }

  set archiveStreamId(value: number) {
    this.buffer.putInt32(this.offset + 40, value);
  }

  get serviceStreamId(): number {
    return this.buffer.getInt32(this.offset + 44);
  }

  set serviceStreamId(value: number) {
    this.buffer.putInt32(this.offset + 44, value);
  }

  get consensusModuleStreamId(): number {
    return this.buffer.getInt32(this.offset + 48);
  }

  set consensusModuleStreamId(value: number) {
    this.buffer.putInt32(this.offset + 48, value);
  }

  get ingressStreamId(): number {
    return this.buffer.getInt32(this.offset + 52);
  }

  set ingressStreamId(value: number) {
    this.buffer.putInt32(this.offset + 52, value);
  }

  get memberId(): number {
    return this.buffer.getInt32(this.offset + 56);
  }

  set memberId(value: number) {
    this.buffer.putInt32(this.offset + 56, value);
  }

  get serviceId(): number {
    return this.buffer.getInt32(this.offset + 60);
  }

  set serviceId(value: number) {
    this.buffer.putInt32(this.offset + 60, value);
  }

  /** Bytes in front of the error log. */
  get headerLength(): number {
    return this.buffer.getInt32(this.offset + 64);
  }

  set headerLength(value: number) {
    this.buffer.putInt32(this.offset + 64, value);
  }

  /** Bytes of the error log. */
  get errorBufferLength(): number {
    return this.buffer.getInt32(this.offset + 68);
  }

  set errorBufferLength(value: number) {
    this.buffer.putInt32(this.offset + 68, value);
  }

  get clusterId(): number {
    return this.buffer.getInt32(this.offset + 72);
  }

  set clusterId(value: number) {
    this.buffer.putInt32(this.offset + 72, value);
  }

  /** Where the bytes of `aeronDirectory` start in the buffer. */
  get aeronDirectoryOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get aeronDirectoryLength(): number {
    return this.buffer.getInt32(this.aeronDirectoryOffset - 4);
  }

  get aeronDirectory(): string {
    return this.buffer.getAscii(this.aeronDirectoryOffset, this.aeronDirectoryLength);
  }

  set aeronDirectory(value: string) {
    const end = putAsciiData(this.buffer, this.aeronDirectoryOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 4);
  }

  /** Where the bytes of `controlChannel` start in the buffer. */
  get controlChannelOffset(): number {
    const start = this.aeronDirectoryOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get controlChannelLength(): number {
    return this.buffer.getInt32(this.controlChannelOffset - 4);
  }

  /** Channel URI. */
  get controlChannel(): string {
    return this.buffer.getAscii(this.controlChannelOffset, this.controlChannelLength);
  }

  set controlChannel(value: string) {
    const end = putAsciiData(this.buffer, this.controlChannelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 8);
  }

  /** Where the bytes of `ingressChannel` start in the buffer. */
  get ingressChannelOffset(): number {
    const start = this.controlChannelOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get ingressChannelLength(): number {
    return this.buffer.getInt32(this.ingressChannelOffset - 4);
  }

  /** Channel URI. */
  get ingressChannel(): string {
    return this.buffer.getAscii(this.ingressChannelOffset, this.ingressChannelLength);
  }

  set ingressChannel(value: string) {
    const end = putAsciiData(this.buffer, this.ingressChannelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 12);
  }

  /** Where the bytes of `serviceName` start in the buffer. */
  get serviceNameOffset(): number {
    const start = this.ingressChannelOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get serviceNameLength(): number {
    return this.buffer.getInt32(this.serviceNameOffset - 4);
  }

  get serviceName(): string {
    return this.buffer.getAscii(this.serviceNameOffset, this.serviceNameLength);
  }

  set serviceName(value: string) {
    const end = putAsciiData(this.buffer, this.serviceNameOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 16);
  }

  /** Where the bytes of `authenticator` start in the buffer. */
  get authenticatorOffset(): number {
    const start = this.serviceNameOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get authenticatorLength(): number {
    return this.buffer.getInt32(this.authenticatorOffset - 4);
  }

  get authenticator(): string {
    return this.buffer.getAscii(this.authenticatorOffset, this.authenticatorLength);
  }

  set authenticator(value: string) {
    const end = putAsciiData(this.buffer, this.authenticatorOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 20);
  }

  /** Where the bytes of `servicesClusterDir` start in the buffer. */
  get servicesClusterDirOffset(): number {
    const start = this.authenticatorOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get servicesClusterDirLength(): number {
    if (this.actingVersion < 1) {
      return 0;
    }
    return this.buffer.getInt32(this.servicesClusterDirOffset - 4);
  }

  /** Since version 1; empty from an older sender. */
  get servicesClusterDir(): string {
    if (this.actingVersion < 1) {
      return '';
    }
    return this.buffer.getAscii(this.servicesClusterDirOffset, this.servicesClusterDirLength);
  }

  set servicesClusterDir(value: string) {
    putAsciiData(this.buffer, this.servicesClusterDirOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(
    aeronDirectoryLength: number,
    controlChannelLength: number,
    ingressChannelLength: number,
    serviceNameLength: number,
    authenticatorLength: number,
    servicesClusterDirLength: number,
  ): number {
    return 160 + aeronDirectoryLength + controlChannelLength + ingressChannelLength + serviceNameLength
      + authenticatorLength + servicesClusterDirLength;
  }

  get encodedLength(): number {
    if (this.actingVersion >= 1) {
      const start = this.servicesClusterDirOffset;
      return start + this.buffer.getInt32(start - 4) - this.messageStart;
    }
    const start = this.authenticatorOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 76;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('aeronDirectory', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('controlChannel', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('ingressChannel', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('serviceName', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('authenticator', length);
    }
    if (this.actingVersion >= 1) {
      end = dataEnd(this.buffer, end, limit);
      if (end < 0) {
        return fieldTooShortError('servicesClusterDir', length);
      }
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): MarkFileHeaderFields {
    return {
      version: this.version,
      componentType: this.componentType,
      activityTimestamp: this.activityTimestamp,
      startTimestamp: this.startTimestamp,
      pid: this.pid,
      candidateTermId: this.candidateTermId,
      archiveStreamId: this.archiveStreamId,
      serviceStreamId: this.serviceStreamId,
      consensusModuleStreamId: this.consensusModuleStreamId,
      ingressStreamId: this.ingressStreamId,
      memberId: this.memberId,
      serviceId: this.serviceId,
      headerLength: this.headerLength,
      errorBufferLength: this.errorBufferLength,
      clusterId: this.clusterId,
      aeronDirectory: this.aeronDirectory,
      controlChannel: this.controlChannel,
      ingressChannel: this.ingressChannel,
      serviceName: this.serviceName,
      authenticator: this.authenticator,
      servicesClusterDir: this.servicesClusterDir,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: MarkFileHeaderFields): this {
    this.version = values.version;
    this.componentType = values.componentType;
    this.activityTimestamp = values.activityTimestamp;
    this.startTimestamp = values.startTimestamp;
    this.pid = values.pid;
    this.candidateTermId = values.candidateTermId;
    this.archiveStreamId = values.archiveStreamId;
    this.serviceStreamId = values.serviceStreamId;
    this.consensusModuleStreamId = values.consensusModuleStreamId;
    this.ingressStreamId = values.ingressStreamId;
    this.memberId = values.memberId;
    this.serviceId = values.serviceId;
    this.headerLength = values.headerLength;
    this.errorBufferLength = values.errorBufferLength;
    this.clusterId = values.clusterId;
    this.aeronDirectory = values.aeronDirectory;
    this.controlChannel = values.controlChannel;
    this.ingressChannel = values.ingressChannel;
    this.serviceName = values.serviceName;
    this.authenticator = values.authenticator;
    this.servicesClusterDir = values.servicesClusterDir;
    return this;
  }

  toString(): string {
    return describeMessage('MarkFileHeader', this);
  }
}
