import fc from 'fast-check';
import { randomSeed } from './long';

fc.configureGlobal({ seed: randomSeed() });
