import { onTestFinished, vi } from 'vitest';

/** Takes the code's branches for Windows, until the test ends. Programs are then found as `NAME.exe`. */
export function pretendToBeWindows(): void {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => platform.mockRestore());
}
