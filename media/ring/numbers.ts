/** How many times something is another: `1.11×`. */
export const times = (value: number): string => (value === Infinity ? '∞' : `${value.toFixed(2)}×`);
