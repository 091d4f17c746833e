//! The live page of a cluster, and the paths that its script uses.

use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

use hyper::{Method, StatusCode};

use super::servers::Cluster;
use crate::error::Error;
use crate::http::{self, Client, Refusal, Request, Response, conditions};
use crate::output::{complain, say};

const SCRIPT: &str = "text/javascript; charset=utf-8";
/// The path, type and text of each file.
const FILES: [(&str, &str, &str); 7] = [
    ("/", "text/html; charset=utf-8", include_str!("../../page/page.html")),
    ("/page.css", "text/css; charset=utf-8", include_str!("../../page/page.css")),
    ("/page.mjs", SCRIPT, include_str!("../../page/page.mjs")),
    ("/dom.mjs", SCRIPT, include_str!("../../page/dom.mjs")),
    ("/logs.mjs", SCRIPT, include_str!("../../page/logs.mjs")),
    ("/operations.mjs", SCRIPT, include_str!("../../page/operations.mjs")),
    ("/roles.mjs", SCRIPT, include_str!("../../page/roles.mjs")),
];

/// Serves the page forever. `names` are the names of this machine that the user gave.
pub(super) async fn serve(
    cluster: Arc<Cluster>,
    listener: TcpListener,
    names: Vec<String>,
) -> Error {
    for (server, port) in cluster.ports.iter().enumerate() {
        say(format_args!("server  {server}: http://127.0.0.1:{port}/kv/KEY and /status"));
    }
    if let Ok(address) = listener.local_addr() {
        if !address.ip().is_loopback() {
            say("note    there is no authentication: everybody who reaches the page controls it");
        }
        say(format_args!("note    the page's address passes /kv/KEY and /status on to server 0"));
        say(format_args!("page    http://{address}/        Ctrl-C ends all servers"));
    }
    tokio::spawn(report_ends(Arc::clone(&cluster)));
    tokio::spawn(report_warnings(Arc::clone(&cluster)));
    let handle = move |request| handle(Arc::clone(&cluster), request);
    let Err(error) = http::answer_requests(listener, names, handle).await;
    Error::system("serve the page")(error)
}

/// Prints the last output of each server that exits by itself.
async fn report_ends(cluster: Arc<Cluster>) {
    let mut reported = vec![None; cluster.servers().len()];
    loop {
        for (server, reported) in reported.iter_mut().enumerate() {
            let text = cluster.exit_reason(server);
            if text != *reported {
                text.iter().for_each(complain);
                *reported = text;
            }
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

/// Prints each new warning of a server, because the user may never read the server's log file.
async fn report_warnings(cluster: Arc<Cluster>) {
    let mut reported = vec![Vec::new(); cluster.servers().len()];
    loop {
        for (server, view) in cluster.views().await.into_iter().enumerate() {
            let Some(status) = view.status else { continue };
            for warning in status.warnings.iter().filter(|it| !reported[server].contains(*it)) {
                complain(format_args!("WARNING server {server}: {warning}"));
            }
            reported[server] = status.warnings;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

async fn handle(cluster: Arc<Cluster>, request: Request) -> Result<Response, Refusal> {
    let path = request.uri().path().to_owned();
    if let Some((_, kind, text)) = FILES.iter().find(|(its_path, ..)| *its_path == path) {
        return Ok(http::response(StatusCode::OK, kind, *text));
    }
    if path == "/servers" {
        return Ok(http::json(&cluster.views().await));
    }
    if path == "/status" || path.starts_with("/kv/") {
        let target = request.uri().path_and_query().map_or(path, ToString::to_string);
        return forward(cluster.ports[0], &target, request).await;
    }
    if path == "/split" || path == "/heal" {
        check_post(&request)?;
        match path.as_str() {
            "/split" => cluster.split(&side(request, &cluster).await?),
            _ => cluster.heal(),
        }
        return Ok(http::text(StatusCode::NO_CONTENT, ""));
    }
    let (server, action) = server_and_action(&path, &cluster).ok_or_else(|| not_found(&cluster))?;
    if action == "kv" {
        // The key is passed as the query, because a browser would drop the key `..` from a path.
        let target = format!("/kv/{}", request.uri().query().unwrap_or_default());
        return forward(cluster.ports[server], &target, request).await;
    }
    check_post(&request)?;
    // Fetch the current view of the log first: after a kill, the server's next process continues
    // from it.
    cluster.look_inside().await;
    match action {
        "kill" => drop(cluster.kill(server)),
        "restart" => {
            cluster.kill(server);
            let failed = |error: Error| Refusal::new(StatusCode::BAD_GATEWAY, error.to_string());
            cluster.start(server).map_err(failed)?;
        }
        "cut-off" => cluster.cut_off(server),
        "reconnect" => cluster.reconnect(server),
        _ => return Err(not_found(&cluster)),
    }
    Ok(http::text(StatusCode::NO_CONTENT, ""))
}

/// Requires a POST, because a link or an image on another site could send a GET that the guard
/// cannot detect.
fn check_post(request: &Request) -> Result<(), Refusal> {
    if request.method() != Method::POST {
        return Err(Refusal::other_method("POST"));
    }
    conditions::check_action(request.headers())
}

/// Parses one side of a partition from the request's body, a list of servers such as `0,1`.
async fn side(request: Request, cluster: &Cluster) -> Result<Vec<usize>, Refusal> {
    let (head, body) = request.into_parts();
    let text = http::read_text(&head.headers, body).await?;
    let server = |word: &str| word.trim().parse().ok().filter(|it| cluster.servers().contains(it));
    let side: Option<Vec<usize>> = text.split(',').map(server).collect();
    side.filter(|side| cluster.servers().any(|server| !side.contains(&server))).ok_or_else(|| {
        let why = "no effect: choose some servers but not all, such as 0,1";
        Refusal::new(StatusCode::BAD_REQUEST, why)
    })
}

/// The parts of `/servers/N/ACTION`.
fn server_and_action<'a>(path: &'a str, cluster: &Cluster) -> Option<(usize, &'a str)> {
    let (server, action) = path.strip_prefix("/servers/")?.split_once('/')?;
    Some((server.parse().ok().filter(|server| cluster.servers().contains(server))?, action))
}

fn not_found(cluster: &Cluster) -> Refusal {
    let ports = cluster.ports.iter().map(u16::to_string).collect::<Vec<_>>().join(", ");
    let why = format!(
        "this is the page of a cluster; its servers have /kv/KEY and /status on 127.0.0.1, \
         at the ports {ports}"
    );
    Refusal::new(StatusCode::NOT_FOUND, why)
}

/// Passes a request on to `path` at a server.
async fn forward(port: u16, path: &str, request: Request) -> Result<Response, Refusal> {
    let (head, body) = request.into_parts();
    let value = http::read_text(&head.headers, body).await?;
    let failed = |why| Refusal::new(StatusCode::BAD_GATEWAY, why);
    let client = Client::connect(port).await;
    let mut client = client.map_err(|_| failed("no effect: this server is down"))?;
    let answer = client.send_with_conditions(head.method, path, &head.headers, value).await;
    let (status, text) =
        answer.map_err(|_| failed("outcome unknown: the server did not answer"))?;
    if path.starts_with("/status") && status.is_success() {
        return Ok(http::response(status, "application/json", text));
    }
    Ok(http::text(status, text))
}
