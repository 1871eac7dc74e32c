import * as l10n from '../../../../base/l10n';
import type { LogMessage } from '../logMessage';

/** Messages that look alarming, but need no action by themselves. */
export const NOISE_MESSAGES: readonly LogMessage[] = [
  {
    rule: 'standalone',
    kind: 'noise',
    phrases: `running in standalone mode | only one server specified
      No server failure will be tolerated | Non-optimal configuration, consider
      Non-optimial configuration`,
    title: l10n.t('The ensemble has too few or an even number of voters'),
    cause: l10n.t('Fine for development. To survive a failure, use at least three servers.'),
  },
  {
    rule: 'client-left',
    kind: 'noise',
    phrases: `Unable to read additional data from client | ?CancelledKeyException
      ?Connection reset by peer | Connection reset & ServerCnxn | ?Broken pipe
      ?ClosedChannelException | responded to info probe | caught end of stream exception
      ?forcibly closed by the remote host | Incoming connection has no data
      channelRead() on a closed | Unsuccessful handshake with session
      Exception causing close of session | Close of session 0x`,
    title: l10n.t('The other side closed a connection'),
    cause: l10n.t(
      'Probes and exiting clients cause this. It matters only if clients report errors.',
    ),
  },
  {
    // Our own requests cause this line, which names no client.
    rule: 'unknown-request',
    kind: 'noise',
    phrases: 'packet at server of unknown type',
    title: l10n.t('A client tried a request that this version lacks'),
    cause: l10n.t(
      'Newer clients, including this one, then use an older request. It matters only if clients report errors.',
    ),
  },
  {
    rule: 'election-threads',
    kind: 'noise',
    phrases: `Connection broken for id | Interrupting SendWorker | Send worker leaving thread
      Interrupted while waiting for message on queue | Have smaller server identifier
      Exception when using channel | Exception reading or writing challenge
      QuorumPeer main thread exited | Exception while shutting down acceptor
      Restarting Leader Election | Truncating log to get in sync | Got zxid 0x & expected 0x
      Exiting JVM with code 0 | doesn't match peerType | ZooKeeper audit is
      Last transaction was partial | Delete empty tail log file
      Cannot send TRUNC to peer | Unhandled scenario for peer`,
    title: l10n.t('Routine start, stop and election messages'),
    cause: l10n.t('Servers log these when one starts, stops or syncs.'),
  },
  // This must follow the exit with code 0, which is routine.
  {
    rule: 'jvm-exit',
    kind: 'symptom',
    phrases: 'Exiting JVM with code',
    title: l10n.t('The process exited with an error code'),
    cause: l10n.t('The reason is usually logged just before this line.'),
  },
  {
    rule: 'defaults',
    kind: 'noise',
    phrases: `maxCnxns is not configured | Will not attempt to authenticate using SASL
      Connection request from old client | Connected to an old server
      contextPath ends with | Empty contextPath
      has uncovered http methods | currentEpoch not found | acceptedEpoch not found
      Invalid autopurge.snapRetainCount | Using DIGEST-MD5 for quorum | reading an older snapshot
      SLF4J: | SLF4J(W) | log4j:WARN | Purge task is not scheduled | No watchers for
      is relative. Prepend ./`,
    title: l10n.t('Notices about defaults'),
    cause: l10n.t('These appear in healthy installations, too.'),
  },
];

/** Harmless messages that quote an error, and so must be matched before that error. */
export const QUOTING_MESSAGES: readonly LogMessage[] = [
  {
    rule: 'optional-feature',
    kind: 'noise',
    phrases: `Unable to load jetty | Unable to register log4j JMX | Log4j 1.2 jmx support not found
      Will not attempt to authenticate using SASL & Unable to locate a login configuration`,
    title: l10n.t('An optional feature is off'),
    cause: l10n.t('ZooKeeper works without it.'),
  },
  {
    rule: 'optional-feature',
    kind: 'noise',
    phrases: 'Invalid config event received',
    title: l10n.t('Curator found no client addresses in the server.N lines'),
    cause: l10n.t(
      'It keeps using its own connect string. That matters only if clients should follow a reconfiguration.',
    ),
  },
  // A real client's failure has its own line, just before the one about the connection.
  {
    rule: 'sasl-not-offered',
    kind: 'noise',
    phrases: `saslServer is null | failed to SASL authenticate & GSSHeader did not find the right tag
      Closing client connection due to SASL | Maintaining client connection despite SASL`,
    title: l10n.t('The server declined a SASL request'),
    cause: l10n.t(
      'The check during an upgrade causes this. It matters only if clients report errors.',
    ),
  },
  {
    rule: 'request-refused',
    kind: 'noise',
    phrases: `Got user-level KeeperException`,
    title: l10n.t('The server refused ordinary requests'),
    cause: l10n.t('Clients often cause this on purpose, and handle the answer.'),
  },
];
