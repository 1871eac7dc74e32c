import * as l10n from '../../base/l10n';
import { toUtf8 } from '../../domain/common/textFile';
import type { ConnectionProfile } from '../../domain/znodes/connection/connection';
import {
  locateFile,
  locateTls,
  validateFilePath,
  type Folders,
} from '../../domain/znodes/connection/connectionTls';
import { detectKeyMaterial, needsPassphrase, type KeyMaterial } from './keyMaterial';
import { readFileUpTo } from './limitedInput';

type TlsProfile = Pick<ConnectionProfile, 'tls'>;

/** Size limit for certificate and key files. Anything larger is the wrong kind of file. */
const LIMIT_BYTES = 4 << 20;

/** Access to the local files that a profile's TLS settings refer to. */
export interface CertificateFiles {
  readonly folders: () => Folders;
  /** Reads a file. Rejects if it is missing or unreadable. */
  readonly read: (file: string) => Promise<Uint8Array>;
}

/** Reads a certificate or key file. Rejects if it is too large. */
export async function readCertificateFile(file: string): Promise<Uint8Array> {
  return toUtf8(await readFileUpTo(file, LIMIT_BYTES));
}

/** Resolves a profile's TLS file paths. Only the stored setting keeps the unresolved paths. */
export function resolveTlsPaths<T extends TlsProfile>(profile: T, files: CertificateFiles): T {
  return profile.tls ? { ...profile, tls: locateTls(profile.tls, files.folders()) } : profile;
}

/** Returns a validation message if the path is malformed or the file can't be read. */
export async function validateFile(
  path: string,
  files: CertificateFiles,
): Promise<string | undefined> {
  switch (validateFilePath(path, 'user')) {
    case 'notAbsolute':
      return l10n.t('Enter the full path. It can start with ~/.');
    case 'workspaceOnly':
      return l10n.t('Only workspace settings can use ${workspaceFolder} in a path.');
    case undefined:
      return (await tryRead(locateFile(path, files.folders()), files))
        ? undefined
        : l10n.t('The file {0} does not exist or cannot be read.', path);
  }
}

/** Reads a file entered in the wizard and detects its key material. */
export async function readKeyMaterial(path: string, files: CertificateFiles): Promise<KeyMaterial> {
  const content = await tryRead(locateFile(path, files.folders()), files);
  return content ? detectKeyMaterial(content) : { kind: 'unknown' };
}

/** The result of checking a connection's TLS files before connecting. */
export type FilesCheck =
  | { readonly kind: 'ready' }
  /** The key in `file` is encrypted. `content` is used to verify a passphrase. */
  | { readonly kind: 'locked'; readonly file: string; readonly content: Uint8Array }
  | { readonly kind: 'unreadable'; readonly file: string };

/** Checks whether a connection's TLS files are readable or encrypted. Paths must be absolute. */
export async function checkFiles(
  { tls }: TlsProfile,
  files: Pick<CertificateFiles, 'read'>,
): Promise<FilesCheck> {
  if (!tls) return { kind: 'ready' };

  const keyFile = tls.pfxFile ?? tls.keyFile ?? tls.certFile;
  let result: FilesCheck = { kind: 'ready' };
  for (const file of new Set([tls.caFile, tls.certFile, keyFile])) {
    if (file === undefined) continue;

    const content = await tryRead(file, files);
    const material = content && (await detectKeyMaterial(content));
    if (!material) return { kind: 'unreadable', file };

    const isTrustStore = file === tls.caFile && material.kind === 'pkcs12';
    if ((file === keyFile || isTrustStore) && needsPassphrase(material)) {
      result = { kind: 'locked', file, content };
    }
  }

  return result;
}

async function tryRead(
  file: string,
  files: Pick<CertificateFiles, 'read'>,
): Promise<Uint8Array | undefined> {
  try {
    return await files.read(file);
  } catch {
    return undefined; // the caller reports the unreadable file
  }
}
