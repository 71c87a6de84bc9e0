// SPDX-License-Identifier: Apache-2.0
/**
 * The restart table: what each long-lived object does when something happens to one of its peers. The tests beside this
 * file run each cell, and docs/concepts/delivery-guarantees.md shows it.
 * See docs/internals/testing.md#the-restart-table.
 */

/** The columns, with their names in the documents. */
export const EVENTS = {
  startsLate: 'late start',
  resolvesLate: 'late name',
  restarts: 'restart',
  isKilled: 'kill',
  livesBriefly: 'short life',
  overlaps: 'overlap',
  isSuspended: 'suspension',
  moves: 'new address',
  upgrades: 'upgrade',
  fillsDisk: 'full disk',
} as const;

export type EventName = keyof typeof EVENTS;

export type Outcome =
  | {
      /** The application may get these errors or reports, and no others. With none, the object just continues. */
      readonly reports: readonly string[];
    }
  | { readonly why: string };

type Outcomes = Readonly<Record<EventName, Outcome>>;
/** Each key is a list of events. */
type Exceptions = Readonly<Record<string, Outcome>>;

export interface Cell {
  readonly peer: string;
  readonly event: EventName;
  readonly outcome: Outcome;
}

interface Row {
  /** Its name in the documents. */
  readonly title: string;
  /** The types of the public API that its application holds. */
  readonly holds: readonly string[];
  readonly peers: Readonly<Record<string, Outcomes>>;
}

const gets = (...reports: string[]): Outcome => ({ reports });
const CONTINUES = gets();
const never = (why: string): Outcome => ({ why });

const NO_NAME = never('the application does not name its machine');
const SAME_MACHINE = never('it shares the machine of the application');
const NO_DISK = never('it stores nothing');
const SAME_PROTOCOL = never('its version changes no message; tests/interop and `npm run upgrade` mix versions');
const ONE_DIRECTORY = never('a second member does not start in the same directory');

/** The events in which the peer is away for a while. */
const OUTAGES = 'restarts isKilled livesBriefly overlaps isSuspended moves';
/** The same for a peer on the application's machine. */
const LOCAL_OUTAGES = 'restarts isKilled livesBriefly overlaps isSuspended';
const LATE = 'startsLate resolvesLate';

function outcomes(...layers: Exceptions[]): Outcomes {
  const all = Object.fromEntries(Object.keys(EVENTS).map((event) => [event, CONTINUES]));
  for (const [events, outcome] of layers.flatMap((layer) => Object.entries(layer))) {
    for (const event of events.split(' ')) {
      if (!(event in EVENTS)) {
        throw new Error(`unknown event: ${event}`);
      }
      all[event] = outcome;
    }
  }
  return all as Outcomes;
}

const program = (...layers: Exceptions[]): Outcomes =>
  outcomes({ upgrades: SAME_PROTOCOL, fillsDisk: NO_DISK }, ...layers);
const archive = (...layers: Exceptions[]): Outcomes =>
  outcomes({ upgrades: SAME_PROTOCOL, startsLate: gets('TIMEOUT'), resolvesLate: gets('CONFIGURATION') }, ...layers);
const LOCAL: Exceptions = { 'resolvesLate moves': SAME_MACHINE };
const ON_ONE_MACHINE: Exceptions = { moves: never('nothing leaves its machine') };

/** A client closes when its driver is gone. `moves` gives the machine a new address while everything runs. */
const driver = (reports: string[] = [], ...layers: Exceptions[]): Outcomes =>
  program({ resolvesLate: NO_NAME, [`startsLate ${LOCAL_OUTAGES}`]: gets('DRIVER_TIMEOUT', ...reports) }, ...layers);
/** A driver removes a client that was suspended. */
const itself = (reports: string[] = [], ...layers: Exceptions[]): Outcomes =>
  program({ resolvesLate: NO_NAME, isSuspended: gets('CONDUCTOR_SERVICE_TIMEOUT', ...reports) }, ...layers);

/** A peer beside a shared driver, and the same peer with an embedded one. */
const withDrivers = (name: string, both: Exceptions, embedded: Exceptions = {}) => ({
  [name]: program(both),
  [`${name} and its driver`]: program(both, embedded),
});

const members = (both: Exceptions = {}, all: Exceptions = {}) => ({
  leader: outcomes(both, {
    [`${LATE} upgrades`]: never('it happens to the whole cluster'),
    overlaps: ONE_DIRECTORY,
  }),
  'all members': outcomes(both, { overlaps: ONE_DIRECTORY }, all),
});

const subjectPublishers = () => withDrivers('publisher', { [OUTAGES]: gets('STREAM_GAP') });

const feedReader = (reader: Outcomes) => ({
  archive: archive({ [`${OUTAGES} fillsDisk`]: gets('skippedBytes') }),
  publisher: program({ [LATE]: gets('FEED_EMPTY'), isSuspended: gets('skippedBytes'), overlaps: gets('FEED_OVERLAP') }),
  'its driver': driver(),
  itself: reader,
});

const UNRECORDED = ['NOT_RECORDED', 'skippedBytes'];
const UNWAITED_GAP = ['onGap', 'skippedBytes'];
const UNKNOWN_OUTCOME = ['TIMEOUT', 'CLUSTER_SESSION_LOST'];
const REPLICATION_ENDS = ['REPLICATE_END', 'UNKNOWN_REPLICATION'];

export const TABLE = {
  subscription: {
    title: 'subscription over UDP',
    holds: ['Aeron', 'Subscription', 'MessageIterator'],
    peers: {
      ...withDrivers('publisher', {}, { isSuspended: gets('STREAM_GAP') }),
      'its driver': driver(),
      itself: itself(),
    },
  },
  latestSubscription: {
    title: 'subscription with `latest=true`',
    holds: [],
    peers: { ...withDrivers('publisher', {}), 'its driver': driver(), itself: itself() },
  },
  ipcSubscription: {
    title: 'subscription over IPC',
    holds: [],
    peers: { publisher: program(LOCAL), 'its driver': driver([], ON_ONE_MACHINE), itself: itself([], ON_ONE_MACHINE) },
  },
  publication: {
    title: 'publication, with `flush`',
    holds: ['Publication'],
    peers: {
      ...withDrivers('subscriber', { resolvesLate: gets('INVALID_CHANNEL'), [OUTAGES]: gets('NOT_DELIVERED') }),
      // The timeout of a pending `flush` can end just before that of the driver.
      'its driver': driver(['NOT_DELIVERED']),
      itself: itself(),
    },
  },
  byteStream: {
    title: '`readable` with `endOnDisconnect`',
    holds: [],
    peers: {
      ...withDrivers('writer', { [`${LATE} ${OUTAGES}`]: gets('IMAGE_LOST') }),
      'its driver': driver(['IMAGE_LOST'], { moves: gets('IMAGE_LOST') }),
      itself: itself(['IMAGE_LOST'], {
        'startsLate restarts isKilled livesBriefly overlaps moves': gets('IMAGE_LOST'),
      }),
    },
  },
  requester: {
    title: 'requester',
    holds: ['Requester'],
    peers: {
      ...withDrivers(
        'responder',
        { resolvesLate: gets('INVALID_CHANNEL'), [`startsLate ${OUTAGES}`]: gets('TIMEOUT') },
        { isSuspended: gets('TIMEOUT', 'STREAM_GAP') },
      ),
      'its driver': driver(['TIMEOUT']),
      itself: itself(['TIMEOUT']),
    },
  },
  failoverRequester: {
    title: 'requester with a standby',
    holds: [],
    peers: withDrivers(
      'responder',
      { resolvesLate: gets('INVALID_CHANNEL'), [OUTAGES]: gets('TIMEOUT') },
      { isSuspended: gets('TIMEOUT', 'STREAM_GAP') },
    ),
  },
  responder: {
    title: 'responder',
    holds: ['Responder'],
    peers: {
      ...withDrivers('requester', { [OUTAGES]: gets('NOT_DELIVERED') }),
      'its driver': driver(['TIMEOUT'], { moves: gets('NOT_DELIVERED') }),
      itself: itself([], { moves: gets('TIMEOUT') }),
    },
  },
  standbyResponder: {
    title: 'second responder',
    holds: [],
    peers: { 'first responder': program(LOCAL) },
  },

  subjectPublisher: {
    title: 'subject publisher, and its reader',
    holds: ['SubjectPublisher'],
    peers: {
      ...withDrivers(
        'subscriber',
        { isSuspended: gets('CONDUCTOR_SERVICE_TIMEOUT') },
        { isSuspended: gets('STREAM_GAP') },
      ),
      'its driver': driver(['STREAM_GAP'], { moves: gets('STREAM_GAP') }),
      itself: itself(['STREAM_GAP'], {
        'restarts isKilled livesBriefly overlaps moves': gets('STREAM_GAP'),
      }),
    },
  },
  subjectSubscription: {
    title: 'subject subscription',
    holds: ['SubjectSubscriber', 'SubjectSubscription'],
    peers: {
      ...subjectPublishers(),
      'its driver': driver([], { moves: gets('STREAM_GAP') }),
      itself: itself(),
    },
  },
  latestSubjects: {
    title: 'subject subscription with `latest`',
    holds: [],
    peers: {
      ...subjectPublishers(),
      'its driver': driver([]),
      itself: itself(),
    },
  },
  twoPublishers: {
    title: 'subject subscription to two publishers',
    holds: [],
    peers: subjectPublishers(),
  },
  latestOfTwoPublishers: {
    title: 'subject subscription to two publishers, with `latest`',
    holds: [],
    peers: subjectPublishers(),
  },

  recordedPublication: {
    title: 'recorded publication',
    holds: ['ArchiveClient'],
    peers: {
      archive: archive({
        [OUTAGES]: gets(...UNRECORDED),
        livesBriefly: gets(...UNRECORDED, 'TIMEOUT'),
        fillsDisk: gets(...UNRECORDED, 'STORAGE_SPACE'),
      }),
      // If the application closes its client right after the failure, `close` reports the unrecorded messages.
      'its driver': driver([...UNRECORDED, 'NOT_DELIVERED'], { moves: gets(...UNRECORDED) }),
      itself: itself([...UNRECORDED, 'NOT_DELIVERED']),
    },
  },
  recoveringPublication: {
    title: 'recorded publication with `autoRecover`',
    holds: ['RecoveringPublication'],
    peers: {
      archive: archive({ fillsDisk: gets('STORAGE_SPACE') }),
      'its driver': driver(),
      itself: itself(),
    },
  },
  unwaitedPublication: {
    title: 'recorded publication with `waitForArchive: false`',
    holds: [],
    peers: {
      archive: archive(LOCAL, {
        [LOCAL_OUTAGES]: gets(...UNWAITED_GAP),
        fillsDisk: gets(...UNWAITED_GAP, 'STORAGE_SPACE'),
      }),
      'its driver': driver(UNWAITED_GAP, ON_ONE_MACHINE),
      itself: itself(UNWAITED_GAP, ON_ONE_MACHINE),
    },
  },
  recordingRequest: {
    title: '`startRecording`',
    holds: [],
    peers: {
      archive: archive({ [OUTAGES]: gets(...UNRECORDED), fillsDisk: gets(...UNRECORDED, 'STORAGE_SPACE') }),
      publisher: program({ [LATE]: gets('NO_PUBLISHER'), isSuspended: gets(...UNRECORDED) }),
      'its driver': driver(),
      itself: itself(),
    },
  },
  endlessReplay: { title: "replay with `end: 'never'`", holds: [], peers: feedReader(itself()) },
  consumer: {
    title: 'consumer of a recording',
    holds: ['Consumer'],
    peers: feedReader(
      itself(['redelivery'], {
        'isKilled moves': gets('redelivery'),
        overlaps: gets('CONFIGURATION'),
        fillsDisk: gets('ENOSPC', 'redelivery'),
      }),
    ),
  },
  replication: {
    title: 'replication',
    holds: [],
    peers: {
      'source archive': archive({
        [LATE]: gets('REPLICATION_CONNECTION_FAILURE', 'UNKNOWN_RECORDING'),
        [`${OUTAGES} fillsDisk`]: gets('REPLICATE_END'),
      }),
      'mirror archive': archive(LOCAL, {
        [LOCAL_OUTAGES]: gets(...REPLICATION_ENDS, 'TIMEOUT'),
        fillsDisk: gets('STORAGE_SPACE', 'REPLICATE_END'),
      }),
      'its driver': driver(REPLICATION_ENDS, { moves: gets('REPLICATE_END') }),
      itself: itself(['ACTIVE_RECORDING', 'UNKNOWN_REPLICATION'], {
        'restarts isKilled livesBriefly overlaps': gets('ACTIVE_RECORDING'),
      }),
    },
  },
  archive: {
    title: 'archive with `--existing-driver`',
    holds: ['Archive'],
    peers: {
      'its driver': driver([], ON_ONE_MACHINE, { [LOCAL_OUTAGES]: gets('DRIVER_TIMEOUT', 'TERMINATED') }),
      itself: itself([], ON_ONE_MACHINE, {
        overlaps: gets('ACTIVE_MARK_FILE'),
        isSuspended: gets('CONDUCTOR_SERVICE_TIMEOUT', 'TERMINATED'),
        fillsDisk: never('the rows of its clients have that event'),
      }),
    },
  },

  clusterClient: {
    title: 'cluster client',
    holds: ['ClusterClient'],
    peers: {
      ...members({ [`${LATE} ${OUTAGES} fillsDisk`]: gets(...UNKNOWN_OUTCOME) }, { upgrades: SAME_PROTOCOL }),
      'its driver': driver(UNKNOWN_OUTCOME, { moves: gets(...UNKNOWN_OUTCOME) }),
      itself: itself(UNKNOWN_OUTCOME),
    },
  },
  typedClient: {
    title: 'typed client',
    holds: ['ClientBase'],
    peers: { ...members(), 'its driver': driver(), itself: itself() },
  },
  newerTypedClient: {
    title: 'typed client with a newer query',
    holds: [],
    peers: {
      'all members': outcomes({
        [`${LATE} ${OUTAGES} fillsDisk`]: never('the row of the typed client has that event'),
        upgrades: CONTINUES,
      }),
    },
  },
  gatewayCaller: {
    title: 'caller of a gateway',
    holds: [],
    peers: {
      gateway: program({ resolvesLate: never('a load balancer has its name') }),
      ...members(),
      itself: itself([], { isSuspended: CONTINUES }),
    },
  },
  topicReader: {
    title: 'topic reader',
    holds: [],
    peers: { ...members(), 'its driver': driver(), itself: itself() },
  },
  topicConsumer: {
    title: 'topic consumer',
    holds: [],
    peers: {
      ...members(),
      'its driver': driver(),
      itself: itself([], { 'isKilled livesBriefly moves': gets('CONSUMER_TAKEN_OVER', 'redelivery') }),
    },
  },
  topicWorker: {
    title: 'topic worker',
    holds: [],
    peers: {
      ...members(),
      'its driver': driver(),
      itself: itself([], { 'isKilled moves': gets('MESSAGE_FAILED', 'redelivery') }),
    },
  },
} as const satisfies Readonly<Record<string, Row>>;

export type RowName = keyof typeof TABLE;

const SERVER = 'it is a peer in the table';
const MEMBER = 'it is a part of a member, whose restarts tests/sim/cluster-nodes covers';

/** The types of the public API that can be closed or iterated, and why they need no row. */
export const WITHOUT_ROW: Readonly<Record<string, string>> = {
  ArchivingMediaDriver: SERVER,
  MediaDriver: SERVER,
  ClusterBackup: 'tests/sim/cluster-nodes/backup restarts it and its cluster',
  ClusteredServiceContainer: MEMBER,
  ConsensusModule: MEMBER,
  ServedMember: MEMBER,
  Counter: 'it has no peer but the driver, and closes with its client',
  NameResolverAgent: 'the application implements it',
  OpenOnce: 'it only holds another object',
  Polling: 'it reads the images of its subscription, and ends with it',
  Replay: 'it is one subscription, as in Java Aeron, and never reconnects',
};

export function cellsOf(name: RowName): Cell[] {
  const { peers }: Row = TABLE[name];
  return Object.entries(peers).flatMap(([peer, byEvent]) =>
    Object.entries(byEvent).map(([event, outcome]) => ({ peer, event: event as EventName, outcome })),
  );
}

/** Whether the application's machine gets a new address while its processes keep running. */
export const changesOwnAddress = ({ peer, event }: Cell): boolean => peer === 'its driver' && event === 'moves';
