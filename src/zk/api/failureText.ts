import { bareHost, withoutPort } from '../../base/hosts';
import * as l10n from '../../base/l10n';
import { displayName } from '../../domain/znodes/displayName';
import type { ConnectFailure } from './connectFailure';
import { describeSharedPortRisk } from './sharedPort';

const MAX_NAMES = 3;
/** Enough for a program's last lines, which may hold a link to sign in. */
const MAX_QUOTE_CHARS = 1_200;

/** One sentence on why a connection failed, and one on what to try. */
export interface FailureText {
  readonly reason: string;
  readonly advice: string;
}

/** Describes a connection failure for the tree, the wizard, notifications and `zkw`. */
export function describeFailure(failure: ConnectFailure): FailureText {
  const { server, message } = failure;
  const host = hostOf(server);
  switch (failure.kind) {
    case 'unknownHost':
      return {
        reason: l10n.t('Cannot find the host “{0}”.', host),
        advice: l10n.t(
          'Check the name and your VPN. For a tunnel, set its local address (“addressMap”).',
        ),
      };
    case 'refused':
      if (failure.mappedTo !== undefined) {
        return {
          reason: l10n.t('Nothing is listening at {0} (for {1}).', failure.mappedTo, server),
          advice: l10n.t('Check that the tunnel or container in “addressMap” is running.'),
        };
      }

      return {
        reason: l10n.t('Nothing is listening at {0}.', server),
        advice: l10n.t('Check the port, and whether ZooKeeper is running there.'),
      };
    case 'silent':
      return {
        reason: l10n.t('{0} is not responding.', server),
        // This is also how macOS 15 denies an app the local network (microsoft/vscode#228862).
        advice:
          failure.hasNoRoute && process.platform === 'darwin'
            ? l10n.t(
                'Check the address and your VPN, and allow this app in System Settings > Privacy & Security > Local Network.',
              )
            : l10n.t('Check the address, your VPN, and any firewalls in between.'),
      };
    case 'hung':
      return {
        reason: l10n.t('{0} accepts connections, but is not responding.', server),
        advice: l10n.t(
          'The server may be hung: take a thread dump (jstack). If there is a proxy or tunnel, check that too.',
        ),
      };
    case 'otherName':
      return {
        reason: l10n.t(
          'The certificate of {0} is for {1}, not for “{2}”.',
          server,
          namesText(failure.names),
          host,
        ),
        advice: l10n.t(
          'Connect using a name in the certificate, or turn off the name check. Any server with a certificate from the same CA could then impersonate this one.',
        ),
      };
    case 'untrusted':
      return {
        reason:
          failure.caFile === undefined
            ? l10n.t('The certificate of {0} was not issued by a trusted authority.', server)
            : l10n.t(
                'The certificate of {0} was not issued by a trusted authority in {1}.',
                server,
                failure.caFile,
              ),
        advice: l10n.t("Choose the issuing CA's certificate, as a PEM file or Java key store."),
      };
    case 'expiredCertificate':
      return {
        reason: l10n.t(
          'The certificate of {0}, or its issuer, has expired or is not valid yet.',
          server,
        ),
        advice: l10n.t('Renew it, or check this machine’s clock.'),
      };
    case 'misusedCertificate':
      return {
        reason: l10n.t(
          'The certificate of {0} may not be used by a server, or its issuer may not sign certificates.',
          server,
        ),
        advice: l10n.t('Have a CA reissue it for serverAuth and digitalSignature.'),
      };
    case 'wantsCertificate':
      return {
        reason: l10n.t('{0} requires a client certificate, or a different one.', server),
        advice: l10n.t('Choose a certificate from a CA that the server trusts.'),
      };
    case 'speaksTls':
      return {
        reason: l10n.t('{0} may expect TLS, or be a proxy whose server is down.', server),
        advice: l10n.t('Turn on TLS, or check the servers behind it.'),
      };
    case 'speaksNoTls':
      return {
        reason: l10n.t('{0} does not speak TLS.', server),
        advice: l10n.t('Use the TLS port (secureClientPort), or turn off TLS.'),
      };
    case 'notServing':
      return {
        reason: l10n.t('{0} is running, but not serving clients.', server),
        advice: l10n.t(
          'It is starting, has no quorum, or is a leader that does not serve clients (leaderServes=no).',
        ),
      };
    case 'tooMany':
      return {
        reason: l10n.t(
          '{0} closes the connection: the server may be down, or at its connection limit.',
          server,
        ),
        advice: l10n.t('Read its log. The limits are maxClientCnxns and maxCnxns.'),
      };
    case 'tlsFailed':
      return {
        reason: l10n.t('{0} closes the connection during the TLS handshake.', server),
        advice: l10n.t(
          'Read its log. Possible causes: an unusable key store or trust store, a rejected client certificate, or maxClientCnxns.',
        ),
      };
    case 'hungUp':
      return {
        reason: l10n.t('{0} closed the connection without an answer.', server),
        advice: l10n.t('It may have no quorum, or too many connections from this address.'),
      };
    case 'noTicket':
      return {
        reason: l10n.t('The Kerberos ticket is missing or expired. Run kinit.'),
        advice: l10n.t('An open connection resumes once a ticket is available.'),
      };
    case 'unknownPrincipal':
      return {
        reason: l10n.t('Kerberos does not know the server “{0}”.', host),
        advice: l10n.t('Set the server’s Kerberos principal (“serverPrincipal”).'),
      };
    case 'sshLogin':
      return {
        reason: message,
        advice: l10n.t('The login is not retried until you connect again.'),
      };
    case 'kubectlSignIn':
      return {
        reason: l10n.t('{0}.', displayName(message.replace(/[.。]$/, ''), MAX_QUOTE_CHARS)),
        advice: l10n.t(
          'Run kubectl in a terminal, to sign in or to check that the cluster answers.',
        ),
      };
    case 'needsSharedPort':
      return { reason: message, advice: describeSharedPortRisk() };
    case 'needsSetup':
      return { reason: failure.reason, advice: failure.remedy };
    case 'other':
      return {
        reason: l10n.t('{0}.', displayName(message.replace(/[.。]$/, ''), MAX_QUOTE_CHARS)),
        advice: l10n.t('Check the address and the connection settings.'),
      };
  }
}

const hostOf = (server: string): string => bareHost(withoutPort(server));

function namesText(names: readonly string[]): string {
  if (names.length === 0) return l10n.t('nobody');

  const more = names.length - MAX_NAMES;
  const shown = names.slice(0, MAX_NAMES).map((name) => displayName(name));
  return shown.join(', ') + (more > 0 ? ` +${more}` : '');
}
