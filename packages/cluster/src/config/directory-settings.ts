// SPDX-License-Identifier: Apache-2.0
/** Member settings: its identity, its directories and its error log. */
import {
  boolean,
  durationInMs,
  fileAccessSetting,
  INT32_MAX,
  integer,
  semanticVersion,
  settingsTable,
  size,
  text,
} from '@aeron/core/internal';

const MARK_FILE_HEADER_LENGTH = 8192;
const MAX_SERVICES = 10;

export const directorySettings = settingsTable(
  {
    clusterId: integer({
      property: 'aeron.cluster.id',
      default: 0,
      doc: 'Distinguishes clusters whose members share a media driver or an archive.',
    }),
    clusterMemberId: integer({
      property: 'aeron.cluster.member.id',
      isBasic: true,
      default: 0,
      min: 0,
      doc: 'Id of this member in clusterMembers.',
    }),
    agentRoleName: text({
      property: 'aeron.cluster.consensus.module.agent.role.name',
      doc: 'Name that identifies the consensus module and its Aeron client. Unset: derived from the cluster id and the member id.',
    }),
    clusterDirectoryName: text({
      property: 'aeron.cluster.dir',
      isBasic: true,
      default: 'aeron-cluster',
      doc: "Directory for the member's persistent consensus state, such as its votes. It must survive restarts. It is created if missing.",
    }),
    markFileDirectoryName: text({
      property: 'aeron.cluster.mark.file.dir',
      doc: 'Directory of the mark file, with the error log. Unset: the cluster directory.',
    }),
    servicesDirectoryName: text({
      property: 'aeron.cluster.services.dir',
      doc: 'Directory in which the services keep their mark files and their replicated files. Unset: the cluster directory of this member.',
    }),
    storageReserveBytes: size({
      property: 'aeron.cluster.storage.reserve.bytes',
      isBasic: true,
      default: '0',
      doc:
        'Free disk space that each member reserves. Unless a majority has it, the cluster rejects client messages, although a typed service still allows reads, acknowledgements and deletions. A leader without it transfers leadership to a follower that has it. Below twice this value, a member warns, and takes a snapshot if retention is enabled. ' +
        "0: no reserve. If `aeron-cluster` runs the archive too, the default is the archive's low storage threshold plus four segment files. Your own value must include room for a snapshot.",
    }),
    storageDirectoryName: text({
      property: 'aeron.cluster.storage.dir',
      doc: 'Directory whose free space is monitored, in addition to the service files directory. Unset: the archive directory if `aeron-cluster` runs the archive too, otherwise the cluster directory.',
    }),
    deleteClusterOnStart: boolean({
      default: false,
      doc: 'Delete the cluster directory when the member starts. Use it only in tests, because lost votes can break consistency.',
    }),
    aeronDirectoryName: text({
      property: 'aeron.dir',
      isBasic: true,
      doc: "Directory of the driver. Unset: the current user's default directory.",
    }),
    driverTimeoutMs: durationInMs({
      property: 'aeron.driver.timeout',
      default: '10s',
      min: '1ms',
      doc: 'How long the member waits for an unresponsive media driver. The default unit is ms.',
    }),
    fileAccess: fileAccessSetting,
    errorBufferLength: size({
      property: 'aeron.cluster.error.buffer.length',
      default: '1m',
      min: '1m',
      max: String(INT32_MAX - MARK_FILE_HEADER_LENGTH),
      doc: 'Length of the error log in the mark file.',
    }),
    serviceCount: integer({
      property: 'aeron.cluster.service.count',
      default: 1,
      min: 0,
      max: MAX_SERVICES,
      doc: 'Number of services on each member. Their ids are 0 to serviceCount - 1. With a consensus module extension, the number must be 0.',
    }),
    extensionModule: text({
      property: 'aeron.cluster.consensus.module.extension',
      doc: 'Runs your own code inside the consensus module, instead of services. It names a module (URL, path or package) whose export `createExtension` returns a ConsensusModuleExtension.',
    }),
    appVersion: semanticVersion({
      property: 'aeron.cluster.app.version',
      default: '0.0.1',
      doc: "Version of the services, such as 1.0.1. Java Aeron's numeric form, major * 65536 + minor * 256 + patch, is also accepted. Raise the patch with each release, the minor when old log entries give other results, and the major when old snapshots cannot be read.",
    }),
    isAppVersionStrict: boolean({
      property: 'aeron.cluster.app.version.strict',
      default: true,
      doc: 'Whether a member rejects peers and log entries of another minor version. Ignored if an app version validator is set. If false, the member applies such entries, as Java Aeron does, and stops only if their results differ from those that it stored.',
    }),
    acceptedSnapshotVersion: semanticVersion({
      property: 'aeron.cluster.accept.snapshot.version',
      doc: 'Forces a rollback to older service code. The member loads snapshots and replays log entries from service versions up to this value, and ignores their `minReaderVersion`. Use it only if the older code reads all data in the snapshot and produces the same results as the newer code. Otherwise acknowledged writes are lost.',
    }),
    acceptsChangedCode: boolean({
      property: 'aeron.cluster.accept.changed.code',
      default: false,
      doc: 'Lets edited code replay the log with other results, schemas or service messages. Use it only for development. `aeron-cluster dev` turns it on.',
    }),
    appVersionValidatorModule: text({
      property: 'aeron.cluster.app.version.validator',
      doc: 'Decides which app versions are compatible. It names a module (URL, path or package) whose export `createAppVersionValidator` returns an AppVersionValidator. Unset: major versions must be equal.',
    }),
    printConfiguration: boolean({
      property: 'aeron.print.configuration',
      default: false,
      doc: 'Print all settings when the member starts.',
    }),
  },
  'Identity and files',
);
