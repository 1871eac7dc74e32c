import fc from 'fast-check';
import { isLong } from './long';

/** Use a fixed seed for property tests in `npm test`, so they can't be flaky. */
if (!isLong) fc.configureGlobal({ seed: 1 });
