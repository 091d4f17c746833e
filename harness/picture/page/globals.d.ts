// What groups.js uses of the page's other scripts, for the type checker.
declare function make(tag: string, attributes?: object, ...children: (Node | string)[]): HTMLElement;
declare function draw(tag: string, attributes: object, parent?: Element): SVGElement;
declare function drawLogs(servers: object[], about: number): HTMLElement;
declare function seconds(microseconds: number): string;
declare function color(term: number): string;
