// Declares the functions that the type-checked scripts use from the page's other scripts.
declare function make(tag: string, attributes?: object, ...children: (Node | string)[]): HTMLElement;
declare function draw(tag: string, attributes: object, parent?: Element): SVGElement;
declare function drawLogs(servers: object[], about: number): HTMLElement;
declare function drawSource(code: import("./trail.js").Excerpt[], place: string, isOpen: boolean): HTMLElement;
declare function seconds(microseconds: number): string;
declare function color(term: number): string;
declare function momentAt(picture: object, place: number): {standing: string, term: number}[];
declare const drawChanges: typeof import("./trail.js").drawChanges;
declare const drawEarlier: typeof import("./trail.js").drawEarlier;
declare const drawQuote: typeof import("./trail.js").drawQuote;
declare const drawWatched: typeof import("./trail.js").drawWatched;
declare const drawGroupLogs: typeof import("./groups.js").drawGroupLogs;
declare const drawStates: typeof import("./state.js").drawStates;
declare const foldInferred: typeof import("./state.js").foldInferred;
declare const momentOf: typeof import("./state.js").momentOf;
declare const eventOf: typeof import("./report.js").eventOf;
declare function drawVoters(servers: object[]): HTMLElement | string;
