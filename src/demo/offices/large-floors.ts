// The floors of the large office. Each has four rows of five rooms along two corridors.

/** The names of each floor's rooms, row by row. */
export const FLOORS: Readonly<Record<string, readonly string[]>> = {
  1: [
    ...["Reception", "Security desk", "Mail room", "Showroom", "Kitchen"],
    ...["Lisbon", "Porto", "Madrid", "Interview room", "Visitor booth"],
    ...["Support centre", "Sales", "Facilities", "Customer success", "Reading room"],
    ...["Server room", "Workshop", "Storage", "First aid room", "Gym"],
  ],
  2: [
    ...["Open space", "Design studio", "Lab", "Test bench", "Coffee corner"],
    ...["Meeting room", "Oslo", "Helsinki", "Focus room", "North booth"],
    ...["Platform team", "Mobile team", "Data team", "Product", "South booth"],
    ...["Print room", "Library", "Video studio", "Games room", "IT desk"],
  ],
  3: [
    ...["Finance", "Legal", "People team", "Marketing", "Roof lounge"],
    ...["Boardroom", "Kyoto", "Nairobi", "Quiet room", "East booth"],
    ...["Director's office", "Research", "Purchasing", "Press office", "West booth"],
    ...["Archive", "Training room", "Parents' room", "Pantry", "Winter garden"],
  ],
};

const PICTURE = { width: 1_200, height: 720, margin: 20 };
const ROOM = { width: 232, height: 145 };
const COLUMNS = 5;
const ROW_TOPS = [20, 215, 360, 555];
/** The rooms are grey, because colours on a plan stand for values. */
const FILL = "#f3f5f5";
const WALL = 'stroke="#4a5866" stroke-linejoin="round"';

function cornerOf(index: number) {
  const row = Math.floor(index / COLUMNS);
  return { row, left: PICTURE.margin + (index % COLUMNS) * ROOM.width, top: ROW_TOPS[row] ?? 0 };
}

/** Returns the centre of the room with this index, as shares of the picture's width and height. */
export function middleOf(index: number) {
  const { left, top } = cornerOf(index);
  return {
    x: Number(((left + ROOM.width / 2) / PICTURE.width).toFixed(3)),
    y: Number(((top + ROOM.height / 2) / PICTURE.height).toFixed(3)),
  };
}

/** Draws a floor with these rooms as an SVG, for a light background. */
export function drawFloor(rooms: readonly string[]): string {
  const shapes = rooms.map((_, index) => {
    const { row, left, top } = cornerOf(index);
    // Doors face the corridor, which is below the even rows and above the odd rows.
    const doorY = row % 2 === 0 ? top + ROOM.height : top;
    // The first path is the room's rectangle. The second is a white gap in its wall, for the door.
    return (
      `<path d="M${left} ${top}h${ROOM.width}v${ROOM.height}H${left}z" fill="${FILL}" ` +
      `${WALL} stroke-width="5"/>` +
      `<path d="M${left + 20} ${doorY}h44" stroke="#fff" stroke-width="7"/>`
    );
  });
  const outline = 'd="M20 20H1180V700H20Z"';
  return (
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${PICTURE.width} ${PICTURE.height}">` +
    `<path ${outline} fill="#fff"/>${shapes.join("")}` +
    `<path ${outline} fill="none" ${WALL} stroke-width="10"/></svg>`
  );
}
