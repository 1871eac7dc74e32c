import * as l10n from '../../../../base/l10n';
import { sentences } from '../../../common/joinText';

/** Warns about a temporary folder. Changing only the line would start the server without its data. */
export const describeTemporaryFolder = (key: string, folder: string): string =>
  sentences(
    l10n.t('{0} can be lost: {1} is a temporary folder, which the system may empty.', key, folder),
    l10n.t('Before you change it, stop the server and move the folder’s contents.'),
  );
