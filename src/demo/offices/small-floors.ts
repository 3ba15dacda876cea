// The floor plans of the small demo office, and the positions of its rooms on them.

/** Each room's floor, and its centre as shares of the floor picture's width and height. */
export const PLACES = {
  kitchen: { floor: "1", x: 0.19, y: 0.43 },
  reception: { floor: "1", x: 0.75, y: 0.55 },
  "open-space": { floor: "2", x: 0.235, y: 0.49 },
  "meeting-room": { floor: "2", x: 0.59, y: 0.335 },
  lab: { floor: "2", x: 0.845, y: 0.335 },
};

const SHAPES = `<defs>
<g id="chair"><rect x="-10" y="-9" width="20" height="18" rx="6"/><path d="M-10-9q10-6 20 0"/></g>
<g id="desk"><rect x="-42" y="-22" width="84" height="44" rx="4"/><path d="M-16-12h32v5h-32z"/>
<use href="#chair" y="36" transform="rotate(180 0 36)"/></g>
<g id="island"><use href="#desk" x="-43" y="23"/><use href="#desk" x="43" y="23"/>
<g transform="rotate(180)"><use href="#desk" x="-43" y="23"/><use href="#desk" x="43" y="23"/></g>
</g>
<g id="plant"><circle r="15"/><path d="M0-13V13M-13 0H13M-9-9 9 9M9-9-9 9"/></g>
<g id="door"><path d="M0 0H62" stroke="#fff" stroke-width="12"/>
<path d="M0 0V62A62 62 0 0 0 62 0" fill="none" stroke="#9aa7b5" stroke-width="2"/></g>
</defs>`;
const FURNITURE = 'fill="#fff" stroke="#aab6c2" stroke-width="2"';
const PLANTS = 'fill="#dcebdc" stroke="#8fb09a" stroke-width="2"';
const WALLS = 'fill="none" stroke="#4a5866" stroke-width="10" stroke-linejoin="round"';
const WINDOWS = 'stroke="#bfe0f5" stroke-width="5"';

/** The picture of each floor, drawn for a light background. */
export const FLOOR_PLANS = {
  1: `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 250 1200 510">${SHAPES}
<path d="M20 270H1180V740H20Z" fill="#fff"/><path d="M20 270H390V740H20Z" fill="#f3f5f5"/>
<path d="M600 270H1180V740H600Z" fill="#f3f5f5"/><g ${FURNITURE}>
<path d="M40 680H370V722H40ZM40 510H82V680H40Z"/>
<rect x="60" y="689" width="46" height="24" rx="5"/><circle cx="150" cy="701" r="9"/>
<circle cx="176" cy="701" r="9"/><path d="M46 530h30v44h-30z"/>
<g id="table"><circle cx="250" cy="585" r="38"/><use href="#chair" x="250" y="534"/>
<use href="#chair" x="250" y="636" transform="rotate(180 250 636)"/></g>
<use href="#table" y="-230"/><use href="#table" x="-130" y="-230"/>
<path d="M640 690V520Q640 500 660 500H760V540H680V690Z"/><use href="#chair" x="712" y="600"/>
<path d="M1010 300H1160V350H1010ZM1110 350H1160V470H1110Z"/>
<rect x="1020" y="385" width="62" height="46" rx="8"/>
<path d="M440 740V590H550V740M440 615h110m0 25H440m0 25h110m0 25H440m0 25h110"/></g>
<g ${PLANTS}><use href="#plant" x="1150" y="710"/><use href="#plant" x="630" y="300"/></g>
<path d="M20 270H1180V740H20ZM390 270V740M600 270V740" ${WALLS}/>
<use href="#door" transform="translate(390 500)rotate(-90)"/>
<use href="#door" transform="translate(600 440)rotate(-90)"/>
<path d="M800 740H920" stroke="#fff" stroke-width="14"/>
<path d="M800 740V680A60 60 0 0 1 860 740 60 60 0 0 1 920 680V740" ${FURNITURE}/>
<path d="M70 270H340M680 270H960M20 320V480M1180 500V680" ${WINDOWS}/></svg>`,
  2: `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 1200 510">${SHAPES}
<path d="M20 20H1180V490H20Z" fill="#fff"/>
<path d="M20 20H540V490H20Z" fill="#f3f5f5"/><path d="M540 20H880V320H540Z" fill="#f3f5f5"/>
<path d="M880 20H1180V320H880Z" fill="#f3f5f5"/><g ${FURNITURE}>
<use href="#island" x="150" y="125"/><use href="#island" x="400" y="125"/>
<use href="#island" x="150" y="375"/><use href="#island" x="400" y="375"/>
<rect x="610" y="120" width="200" height="100" rx="46"/>
<g id="row"><use href="#chair" x="655" y="104"/><use href="#chair" x="710" y="104"/>
<use href="#chair" x="765" y="104"/></g>
<use href="#row" transform="rotate(180 710 170)"/><path d="M640 28H780v8H640z"/>
<path d="M900 40H1160V90H900ZM1110 90H1160V300H1110Z"/>
<path d="M1110 90H1160M925 52h40v26h-40zM1122 190h26v40h-26z"/>
<circle cx="1000" cy="65" r="11"/><circle cx="1034" cy="65" r="11"/>
<use href="#chair" x="960" y="112" transform="rotate(180 960 112)"/>
<use href="#chair" x="1090" y="160"/>
<path d="M1180 380H1030V490M1055 380v110m25 0V380m25 0v110m25 0V380m25 0v110"/></g>
<g ${PLANTS}><use href="#plant" x="275" y="45"/><use href="#plant" x="850" y="48"/></g>
<path d="M20 20H1180V490H20ZM540 20V490M540 320H1180M880 20V320" ${WALLS}/>
<use href="#door" transform="translate(540 470)rotate(-90)"/>
<use href="#door" x="640" y="320"/><use href="#door" x="910" y="320"/>
<path d="M70 20H250M310 20H490M600 20H820M930 20H1130M20 80V230M20 280V430" ${WINDOWS}/></svg>`,
};
