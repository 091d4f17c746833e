// The answer of `/servers`. The Rust types are in `src/cluster/servers.rs` and `src/inside/`.

interface Server {
  cluster: number;
  port: number;
  process: number | null;
  is_cut_off: boolean;
  /** The servers on the other sides of a split. */
  apart: number[];
  last_words: string | null;
  status: { term: number; role: string; warnings: string[] } | null;
  inside: { log: Log; operations: Operation[]; variables: Record<string, string> } | null;
}

interface Log {
  entries: Record<number, Entry | undefined>;
  overwritten: { index: number; entry: Entry; later_count: number } | null;
  commit_index: number | null;
  snapshot: { bytes: number; index_max: number | null } | null;
  candidate_term: number | null;
}

interface Entry {
  term: number;
  command: string[] | null;
}

interface Operation {
  number: number;
  words: string[];
  at_us: number;
  millis: number;
  result: string | null;
}
