type Vector = Float64Array;

/**
 * Returns the dot product. It uses a plain loop and typed arrays, because the search for change
 * points spends its time here.
 */
export function dot(a: Vector, b: Vector, length = a.length): number {
  let total = 0;
  for (let i = 0; i < length; i++) total += (a[i] ?? 0) * (b[i] ?? 0);
  return total;
}

/** A column is redundant if the others explain all but this share of it. */
const MIN_INDEPENDENT_SHARE = 1e-9;

/**
 * Fits `values` to `columns` by ordinary least squares, using the Cholesky factor of the normal
 * equations. Returns undefined if the columns are linearly dependent.
 */
export function fitLeastSquares(columns: readonly Vector[], values: Vector) {
  const productsWith = (vector: Vector) =>
    new Float64Array(columns.map((column) => dot(vector, column)));

  // The factor L of XᵀX = LLᵀ gains a row with each column.
  const factor: Vector[] = [];
  for (const column of columns) {
    const row = solveLower(factor, productsWith(column));
    const size = dot(column, column);
    const remainder = size - dot(row, row);
    if (!(remainder > MIN_INDEPENDENT_SHARE * size)) return undefined;
    factor.push(Float64Array.of(...row, Math.sqrt(remainder)));
  }

  const explained = solveLower(factor, productsWith(values));
  const coefficients = solveTransposed(factor, explained);
  // The search for change points calls `leverage` too often to allocate a vector each time.
  const scratch = new Float64Array(columns.length);
  const leverage = (row: Vector): number => {
    const solved = solveLower(factor, row, scratch);
    return dot(solved, solved);
  };

  return {
    coefficients,
    squaredError: Math.max(dot(values, values) - dot(explained, explained), 0),
    /** Returns xᵀ(XᵀX)⁻¹x: the variance of the prediction for a row, per unit of noise variance. */
    leverage,
    /**
     * Returns how much one more column would lower the squared error, given its products with the
     * other columns, with itself, and with the values.
     */
    gain(products: Vector, size: number, projection: number): number {
      const remainder = size - leverage(products);
      const unexplained = projection - dot(products, coefficients);
      return remainder > MIN_INDEPENDENT_SHARE * size ? unexplained ** 2 / remainder : 0;
    },
  };
}

/** Solves Lx = b by forward substitution, and returns x. `lower` has the rows of L. */
function solveLower(
  lower: readonly Vector[],
  b: Vector,
  x: Vector = new Float64Array(lower.length),
): Vector {
  for (let i = 0; i < lower.length; i++) {
    const row = lower[i] ?? b;
    x[i] = ((b[i] ?? 0) - dot(x, row, i)) / (row[i] ?? 1);
  }

  return x;
}

/** Solves Lᵀx = b by back substitution, and returns x. */
function solveTransposed(lower: readonly Vector[], b: Vector): Vector {
  const x = b.slice();
  for (const [i, row] of [...lower.entries()].reverse()) {
    const value = (x[i] ?? 0) / (row[i] ?? 1);
    x[i] = value;
    for (let j = 0; j < i; j++) x[j] = (x[j] ?? 0) - value * (row[j] ?? 0);
  }

  return x;
}
