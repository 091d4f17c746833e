//! The end of the term: a student runs her service as real processes, on the loopback ports of the page.

use crate::act::Act;
use crate::shell::Shell;

const PAGE: &str = "docs/real-cluster.md";

pub(super) fn play(act: &Act, lab: &Shell) {
    let check = act.quote(PAGE, "./grade.sh cluster 3 --check").and("--kills 3");
    lab.run(&*check).succeeds_cleanly().says("PASS    the history is linearizable");

    // Each `start` returns only when its own program has the port.
    let cluster = lab.start(&act.quote(PAGE, "./grade.sh cluster 3"), "http://127.0.0.1:8000/");
    lab.run("curl --fail --silent --noproxy '*' 127.0.0.1:8000/").succeeds().says("</html>");
    drop(cluster);

    // The page says how its command changes for one machine.
    let serve = act.quote(PAGE, "./grade.sh serve").with("A:7000,B:7000,C:7000", "7001,7002,7003");
    let _servers = [0, 1, 2].map(|me| {
        let own = serve.with("--me 0", &format!("--me {me}")).with("DIR", &format!("data-{me}"));
        lab.start(&own.with(":8000", &format!(":800{me}")), &format!("http://127.0.0.1:800{me}/"))
    });
    let requests =
        act.script(PAGE, "curl -X PUT").with("curl", "curl --fail --silent --noproxy '*'");
    lab.run(&*requests).succeeds().says("hello, world{").says("\"role\":");
}
