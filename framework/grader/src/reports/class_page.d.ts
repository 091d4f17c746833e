// Declares the functions of `class_page.js` that `class_causes.js` uses.
declare function make(tag: string, properties?: object, ...content: (Node | string)[]): HTMLElement;
declare function counted(count: number, thing: string): string;
declare function number(points: number): string;
