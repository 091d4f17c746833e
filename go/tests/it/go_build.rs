//! If `go build` accepts a solution, so does the runner, or it says that the fault is its own.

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
