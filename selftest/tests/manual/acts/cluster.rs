//! The end of the term: a student runs her service as real processes, on the loopback ports of the page.

use crate::act::Act;
use crate::shell::Shell;

const PAGE: &str = "docs/real-cluster.md";

pub(super) fn run(act: &Act, lab: &Shell) {
    let check = act.quote(PAGE, "./grade.sh cluster 3 --check").and("--kills 3");
    lab.run(&*check).succeeds_cleanly().says("PASS    the history is linearizable");

    let requests =
        act.script(PAGE, "curl -X PUT").with("curl", "curl --fail --silent --noproxy '*'");
    let use_curl = || {
        lab.run(&*requests).succeeds().says("hello, world{").says("\"role\":");
    };

    // Each `start` returns only when the program that it started is listening on the port.
    let cluster = lab.start(&act.quote(PAGE, "./grade.sh cluster 3"), "http://127.0.0.1:8000/");
    lab.run("curl --fail --silent --noproxy '*' 127.0.0.1:8000/").succeeds().says("</html>");
    use_curl();
    drop(cluster);

    // The page explains how to change this command for a single machine.
    let serve = act.quote(PAGE, "./grade.sh serve").with("A:7100,B:7100,C:7100", "7100,7101,7102");
    let _servers = [0, 1, 2].map(|me| {
        let own = serve.with("--me 0", &format!("--me {me}")).with("DIR", &format!("data-{me}"));
        lab.start(&own.with(":8000", &format!(":800{me}")), &format!("http://127.0.0.1:800{me}/"))
    });
    use_curl();
}
