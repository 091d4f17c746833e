// The variables of framework/harness/picture/page/page.js that the checks read inside the page.
declare const ROW: number;
declare const laneNames: string[];
declare const shown: PictureEvent[];
declare const chosen: PictureEvent;
declare const failure: PictureEvent;
declare const whole: {
  events: PictureEvent[];
  servers: number;
  states?: unknown[];
  report?: { trail?: TrailStep[]; code?: { place: string; lines: string[] }[] };
};
declare const picture: {
  events: PictureEvent[];
  threads?: unknown[];
  history?: unknown;
  report?: { earlier?: { facts?: unknown[] }[] };
  columns?: unknown[];
  shards?: { path?: { steps: unknown[] } };
  is_without_raft?: boolean;
};

interface PictureEvent {
  place: number;
  lane: number;
  kind: string;
  words: string;
  after: { term: number };
  client?: number;
  index?: [first: number, last: number];
  isFact?: boolean;
  ids?: number[];
  section?: number;
}

interface TrailStep {
  words: string;
  event?: number;
  section?: number;
  server?: number;
  changes?: { name: string; before: string; after: string }[];
}

interface Window {
  /** `watchFirstPaint` sets this. */
  firstPaint: Promise<import("./first-paint.mjs").FirstPaint>;
}
