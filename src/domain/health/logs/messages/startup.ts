import * as l10n from '../../../../base/l10n';
import { LOSSY_REMEDIES } from '../../rules/lossyRemedies';
import type { LogMessage } from '../logMessage';

/** A server's configuration and data folder. */
export const STARTUP_MESSAGES: readonly LogMessage[] = [
  {
    rule: 'folders-swapped',
    kind: 'fatal',
    phrases: `Log directory has snapshot files | Snapshot directory has log files
      DirContentCheckException`,
    title: l10n.t('dataDir and dataLogDir hold the wrong files'),
    cause: l10n.t('The settings were swapped or changed without moving the files.'),
    remedy: l10n.t(
      'Back up both. Move log.* to dataLogDir/version-2 and snapshot.* to dataDir/version-2.',
    ),
  },
  {
    rule: 'folder-access',
    kind: 'fatal',
    endsOnRecovery: false,
    phrases: `Cannot write to data directory | Cannot write to snap directory
      Unable to create data directory | Unable to create snap directory | Missing data directory
      Missing snap directory | directory is missing at & run initialize
      Unable to access datadir | !(Permission denied)
      !AccessDeniedException | !mkdir: & Permission denied | !zookeeper & : Permission denied
      FAILED TO WRITE PID | !(Access is denied) | !权限不够 | /myid & Permission denied
      zoo.cfg & Permission denied | ![Errno 13] & zookeeper
      !cannot access & zookeeper & Operation not permitted`,
    title: l10n.t('A file or folder can’t be accessed'),
    cause: l10n.t(
      'It is missing or belongs to another user, often after running as root or changing volumes.',
    ),
    remedy: l10n.t(
      'Check that the volume is mounted. Give the server’s user access to that path, dataDir and dataLogDir. In Kubernetes, set fsGroup.',
    ),
  },
  {
    rule: 'myid',
    kind: 'fatal',
    phrases: `myid file is missing | serverid & is not a number | not in the peer list
      No QuorumServer corresponding to myid | Server ID is too large
      myid could not be determined`,
    title: l10n.t('The server’s myid is missing or wrong'),
    cause: l10n.t('dataDir/myid must hold the N of this server’s server.N line.'),
    remedy: l10n.t(
      'Check that dataDir is the right folder and is mounted. Then correct myid or the server list, and restart.',
    ),
  },
  {
    rule: 'duplicate-myid',
    kind: 'error',
    endsOnRecovery: true,
    claim: 'one-ensemble',
    phrases: `from a server with our own ID`,
    title: l10n.t('Two servers have the same myid'),
    cause: l10n.t('Another server has this ID, or another server.N line leads here.'),
    remedy: l10n.t('Match each myid to its server.N line, then restart the corrected server.'),
  },
  {
    rule: 'admin-port',
    kind: 'error',
    phrases: `Unable to start AdminServer | Problem starting AdminServer | AdminServerException`,
    title: l10n.t('The AdminServer can’t start'),
    cause: l10n.t('Another program probably has its port (8080 by default).'),
    remedy: l10n.t('Set admin.serverPort to a free port, or admin.enableServer=false.'),
  },
  {
    rule: 'bind-address',
    kind: 'fatal',
    phrases: `!BindException & Cannot assign requested address
      Exception while listening & Unresolved address | Couldn't bind to & Unresolved address
      !BindException & 无法指定被请求的地址`,
    title: l10n.t('The server can’t listen on its own address'),
    cause: l10n.t('The address that it tried isn’t on this machine.'),
    remedy: [
      l10n.t(
        'Check that its myid selects its own server.N line, and that this line and clientPortAddress name this machine. In the official zookeeper image, ZOO_MY_ID counts only while /data/myid doesn’t exist.',
      ),
      l10n.t(
        'Only if that line is right, but has a public IP or a Service: set quorumListenOnAllIPs=true.',
      ),
    ],
  },
  {
    rule: 'port-in-use',
    kind: 'fatal',
    phrases: `!Address already in use | !Address in use | !地址已在使用 | !BindException | !Couldn't bind to
      Leader failed to initialize any of the following sockets | leaving the listener thread
      Leaving listener thread for address | already running as process`,
    title: l10n.t('The server can’t open one of its ports'),
    cause: l10n.t('Another program or ZooKeeper process probably has the port.'),
    remedy: l10n.t(
      'Find the program that has the port with ss -ltnp. If it is a working ZooKeeper server, leave it running, and check the failed one’s myid and ports. Otherwise, stop it or change the port.',
    ),
  },
  {
    rule: 'snapshot-missing',
    kind: 'fatal',
    // A server that trusts an empty snapshot logs the first sentence too, and goes on.
    phrases: `No snapshot found, but there are log entries & Something is broken
      IOException: No snapshot found, but there are log entries`,
    title: l10n.t('There are transaction logs, but no snapshot'),
    cause: l10n.t(
      'This follows an upgrade from 3.4, deleted or damaged snapshots, or a lost dataDir.',
    ),
    remedy: LOSSY_REMEDIES.missingSnapshot(),
  },
  {
    rule: 'epoch-file',
    kind: 'fatal',
    phrases: `The current epoch, & older than the last zxid
      The accepted epoch, & less than the current epoch | currentEpoch & IOException: Found
      acceptedEpoch & IOException: Found | QuorumPeer.readLongFromFile & Unable to load database
      currentEpoch.tmp & Exception | acceptedEpoch.tmp & Exception`,
    title: l10n.t('An epoch file is damaged or out of date'),
    cause: l10n.t(
      'currentEpoch or acceptedEpoch doesn’t match the data, often after a crash, full disk or partial restore.',
    ),
    remedy: LOSSY_REMEDIES.epochFile(),
  },
  {
    rule: 'record-too-large',
    kind: 'fatal',
    phrases: `Unreasonable length & FileTxnLog | Unreasonable length & Unable to load database
      exiting abnormally & Unreasonable length`,
    title: l10n.t('The server’s data has a record larger than jute.maxbuffer'),
    cause: l10n.t(
      'A session with many ephemeral znodes ended, or the limit was lowered. Only a length that is negative or exceeds the file’s size means damage.',
    ),
    remedy: LOSSY_REMEDIES.largeRecord(),
  },
  {
    rule: 'log-empty',
    kind: 'fatal',
    phrases: `EOFException & FileHeader.deserialize & FileTxnLog`,
    title: l10n.t('A transaction log is empty'),
    cause: l10n.t('A crash or a full disk probably interrupted a write.'),
    remedy: LOSSY_REMEDIES.emptyLog(),
  },
  {
    rule: 'data-damaged',
    kind: 'fatal',
    phrases: `!CRC check failed | !CRC corruption | !CRC doesn't match | !invalid magic number
      mismatching magic headers | Not able to find valid snapshots
      Invalid Datatree, unable to find parent | Failed to process transaction type | missing acls
      ACL not available for long | Committed proposal cached out of order & loadDataBase
      Unable to load database on disk | Unable to run quorum server | Not able to truncate the log
      No log files found to truncate | Unsupported Txn with type | Faulty serialization for header
      exiting abnormally & EOFException`,
    title: l10n.t('The server can’t load its data'),
    cause: l10n.t('A snapshot or transaction log may be damaged or incomplete.'),
    remedy: LOSSY_REMEDIES.damagedFile(),
  },
  {
    rule: 'file-skipped',
    kind: 'warning',
    phrases: `problem reading snap file | !invalid snapshot
      (highestZxid) > | is not covering the snapshot digest`,
    title: l10n.t('The server skipped a damaged or incomplete file'),
    cause: l10n.t('A crash or a full disk probably interrupted a write.'),
    remedy: l10n.t('Compare the servers’ data with zkw check.'),
  },
  {
    rule: 'invalid-config',
    kind: 'fatal',
    phrases: `Invalid config, exiting | Invalid arguments, exiting | $ConfigException
      dataDir is not set | dataLogDir is not set | tickTime is not set | initLimit is not set
      syncLimit is not set | is set but clientPort is not set | .cfg file is missing | zoo.cfg: No such file
      does not have the form host:port | does not have the form server_config
      Missing election port for server | Client and election port must be different
      Unrecognised peertype | !Unrecognised parameter | Invalid electionAlg
      Election Algorithm & is not supported | must not be larger than maxSessionTimeout
      !is an invalid configuration | Multiple address feature is disabled | Address unresolved:
      !Invalid number of arguments:`,
    title: l10n.t('The configuration is invalid'),
    cause: l10n.t('zoo.cfg is missing or has an invalid value.'),
    remedy: l10n.t(
      'Find the quoted setting or value in zoo.cfg, and correct it. Check for trailing spaces and comments.',
    ),
  },
  {
    rule: 'no-client-port',
    kind: 'fatal',
    phrases: `Client port not found. Terminating | Unable to find either secure or unsecure client port
      (plain=disabled)(secure=disabled) & ing - broadcast`,
    title: l10n.t('The configuration has no client port'),
    cause: l10n.t('The server runs, but clients and zkServer.sh status can’t connect.'),
    remedy: l10n.t('Set clientPort, or end each server.N line (ZOO_SERVERS in Docker) with ;2181.'),
  },
  {
    rule: 'purge-failing',
    kind: 'warning',
    phrases: `!Error occurred while purging`,
    title: l10n.t('Old snapshots and logs can’t be removed'),
    cause: l10n.t('The disk will fill up.'),
    remedy: l10n.t('Check the permissions of dataDir and dataLogDir.'),
  },
];
