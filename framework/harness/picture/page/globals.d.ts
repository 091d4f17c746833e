// Declares the functions that the type-checked scripts use from the page's other scripts.
declare function make(tag: string, attributes?: object, ...children: (Node | string)[]): HTMLElement;
declare function draw(tag: string, attributes: object, parent?: Element): SVGElement;
declare function drawLogs(servers: object[], about: number): HTMLElement;
declare function drawSource(code: import("./trail.js").Excerpt[], place: string, isOpen: boolean): HTMLElement;
declare function seconds(microseconds: number): string;
declare function color(term: number): string;
