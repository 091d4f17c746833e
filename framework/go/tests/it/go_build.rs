//! If `go build` accepts a solution, the runner builds it too, or reports an error of its own.

use crate::solution::Solution;

#[test]
fn a_helper_may_name_the_testers_types() {
    let tester = r#"package raft
        import ("testing"; "6.5840/labrpc")
        type config struct { t *testing.T; net *labrpc.Network; rafts []*Raft }
        func (c *config) count() int { return c.net.GetTotalCount() }
        func (c *config) reset() { c.net = labrpc.MakeNetwork() }"#;
    let helpers = r#"package raft
        import ("fmt"; "sync"; "6.5840/labrpc")
        func dump(c *config) { if c != nil { println(c.rafts[0].me, c.count()) } }
        func traffic(c *config) { var mu sync.Mutex; mu.Lock(); fmt.Println(c.net.GetTotalBytes()) }
        func cut(net *labrpc.Network) { net.Enable("a", false) }"#;
    let calling = |call: &str| {
        Solution::correct()
            .with("raft/config.go", tester)
            .with("raft/util.go", helpers)
            .edit("\trf.restore()", &format!("{call}; rf.restore()"))
            .run("initial_election")
    };
    calling("dump(nil)").passes();
    calling("traffic(nil)").exits(124).says("cannot call traffic, because it needs the course's");
    calling("labrpc.Misspelt()").exits(5).says("undefined: labrpc.Misspelt");
}

/// A solution whose `Make` panics unless `condition` holds.
fn demanding(condition: &str) -> Solution {
    let check = format!("if !({condition}) {{ panic(`unmet`) }}; rf.restore()");
    Solution::correct().edit("\trf.restore()", &check)
}

#[test]
fn the_build_tags_are_those_of_this_machine() {
    let own_file =
        format!("raft/check_{}.go", if cfg!(target_os = "macos") { "darwin" } else { "linux" });
    let solution = demanding("isUnix && check()")
        .with(
            "raft/a.go",
            "\u{feff}//go:build unix\r\n// +build unix\r\n\r\npackage raft\r\nconst isUnix = true",
        )
        .with("raft/b.go", "//go:build !unix\n\npackage raft\nconst isUnix = false")
        .with(&own_file, "package raft\nfunc check() bool { return !false }");
    solution.run("initial_election").passes();
    let panicking = solution.edit("return !false", "panic(1)");
    panicking.run("initial_election").exits(1).says(&format!("{own_file}:2"));
}

#[test]
fn a_system_call_needs_a_fallback_and_is_no_fault_of_the_solution() {
    let usage = "//go:build unix\n\npackage raft\nimport \"syscall\"\nfunc pin() bool { return syscall.Mlock(nil) == nil }";
    let solution = demanding("pin()").with("raft/pin.go", usage);
    solution.run("2A").exits(124).says("the fault is the runner's").says("raft/pin.go:5");
    let fallback = "//go:build !unix\n\npackage raft\nfunc pin() bool { return true }";
    solution.with("raft/other.go", fallback).run("initial_election").passes();
}

#[test]
fn embedded_files_are_copied() {
    let settings = "package raft\nimport \"embed\"\n//go:embed \"my name.txt\"\nvar name string
        //go:embed all:data\nvar data embed.FS
        func has(file string) bool { _, err := data.ReadFile(file); return err == nil }";
    let solution = demanding("name == `raft` && has(`data/deep/.hidden`)")
        .edit("go 1.15", "go 1.20")
        .with("raft/settings.go", settings)
        .with("raft/my name.txt", "raft")
        .with("raft/data/deep/.hidden", "");
    solution.run("initial_election").passes();
    solution.without("raft/data").run("2A").exits(5).says("no matching files");
}

#[test]
fn another_module_keeps_its_language_version() {
    let library =
        "package count\nfunc Of[T any](all ...T) (n int) { for range len(all) { n++ }; return }";
    let user = "package raft\nimport \"example.org/count\"\nvar two = count.Two";
    let library = format!("{library}\nvar Two = Of(1, 2)");
    let importing = || demanding("two == 2").with("raft/two.go", user);
    importing()
        .edit("go 1.15", "go 1.15\nrequire example.org/count v1.0.0")
        .with(
            "vendor/modules.txt",
            "# example.org/count v1.0.0\n## explicit; go 1.22.1\nexample.org/count\n",
        )
        .with("vendor/example.org/count/count.go", &library)
        .run("initial_election")
        .passes();
    importing()
        .with("../go.work", "go 1.22\nuse ./src\nuse ./library")
        .with("../library/go.mod", "module example.org/count\ngo 1.22")
        .with("../library/count.go", &library)
        .run("initial_election")
        .passes();
}

#[test]
fn saved_settings_and_a_downloaded_release_change_nothing() {
    let folder = tempfile::tempdir().expect("a folder");
    let settings = folder.path().join("env");
    std::fs::write(&settings, "GOOS=windows\nGOARCH=386\n").expect("a file");
    let root = std::process::Command::new("go").args(["env", "GOROOT"]).output().expect("Go runs");
    let root = String::from_utf8_lossy(&root.stdout);
    let (above_root, _) = root.rsplit_once('/').expect("a path");
    let variables = [("GOENV", &*settings.to_string_lossy()), ("GOMODCACHE", above_root)];
    Solution::correct().run_with("initial_election", &variables).passes();
}

#[test]
fn cgo_is_named() {
    let file =
        "package raft\n// static int one() { return 1; }\nimport \"C\"\nvar one = int(C.one())";
    let solution = demanding("one == 1").with("raft/native.go", file);
    solution.run_with("2A", &[("CC", "cc")]).exits(124).says("raft/native.go: it needs cgo");
}
