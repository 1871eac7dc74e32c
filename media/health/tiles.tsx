import type { HealthTile } from '../../src/protocol/limits';
import { Bar, Sparkline, Tile, Tiles } from '../shared/components';
import { ServerPicture } from './picture';

/** The picture of the ensemble, and the headline numbers beside it. */
export function HealthTiles({ tiles }: { readonly tiles: readonly HealthTile[] }) {
  if (tiles.length === 0) return null;
  return (
    <Tiles>
      {tiles.map(({ trend, fraction, picture, ...tile }) => (
        <Tile key={tile.id} {...tile}>
          {(picture && <ServerPicture {...picture} />) ??
            (trend && <Sparkline values={trend} />) ??
            (fraction !== undefined && <Bar fraction={fraction} />)}
        </Tile>
      ))}
    </Tiles>
  );
}
