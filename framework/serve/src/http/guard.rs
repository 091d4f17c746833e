//! Refuses the requests that a browser sends for another web site.
//!
//! A browser names the site in `Origin` with every request that can change something. A site can
//! also point its own name at this machine (DNS rebinding). Such a read has no `Origin`, but `Host`
//! has the site's name, so the guard checks both headers.

use std::net::IpAddr;
use std::process::Command;

use hyper::http::uri::Authority;
use hyper::{HeaderMap, StatusCode, header};

use super::messages::Refusal;

#[derive(Debug)]
pub(super) struct Guard {
    /// The names of this machine that the user or the system has given.
    names: Vec<String>,
    /// Whether the listener is on loopback. If not, clients may also use a name that only the local
    /// network has.
    is_loopback: bool,
}

impl Guard {
    /// Creates the guard for a listener at `address`. `names` come from the command line.
    pub(super) fn new(address: IpAddr, names: Vec<String>) -> Self {
        Self::on_machine(address, names, full_host_name)
    }

    fn on_machine(address: IpAddr, mut names: Vec<String>, name: fn() -> Option<String>) -> Self {
        let is_loopback = address.is_loopback();
        if !is_loopback {
            names.extend(name());
        }
        Self { names, is_loopback }
    }

    pub(super) fn check(&self, headers: &HeaderMap) -> Result<(), Refusal> {
        let text = |name| headers.get(name).map(|value| value.to_str().unwrap_or("?"));
        let host = text(header::HOST);
        let origin = text(header::ORIGIN);
        if origin.is_some_and(|origin| host.is_none() || origin.strip_prefix("http://") != host) {
            let why = "requests from other web sites are refused";
            return Err(Refusal::new(StatusCode::FORBIDDEN, why));
        }
        if let Some(host) = host.filter(|host| !self.is_own(host)) {
            let authority = host.parse::<Authority>();
            let name = authority.as_ref().map_or("HOST", Authority::host);
            let why = format!(
                "this server does not know the name in `Host`; use its IP address, or start it \
                 with `--name {name}`"
            );
            return Err(Refusal::new(StatusCode::FORBIDDEN, why));
        }
        Ok(())
    }

    fn is_own(&self, host: &str) -> bool {
        let Ok(authority) = host.parse::<Authority>() else { return false };
        let name = authority.host().to_ascii_lowercase();
        name == "localhost"
            || name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
            || self.names.iter().any(|own| own.eq_ignore_ascii_case(&name))
            || !self.is_loopback && is_local_name(&name)
    }
}

/// The machine's full name, such as `a.example.org`. This runs `hostname`, because asking the
/// system directly needs unsafe code.
fn full_host_name() -> Option<String> {
    let output = Command::new("hostname").arg("-f").output().ok()?;
    let name = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| name.trim().to_owned())
}

/// Whether `name` exists only on a local network, so that no web site can register it.
fn is_local_name(name: &str) -> bool {
    !name.contains('.') || name.ends_with(".local")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn accepts(is_loopback: bool, host: &str, origin: Option<&str>) -> bool {
        let mut headers = HeaderMap::new();
        headers.insert(header::HOST, host.parse().expect("a header"));
        headers.extend(origin.map(|it| (header::ORIGIN, it.parse().expect("a header"))));
        let address = IpAddr::from(if is_loopback { [127, 0, 0, 1] } else { [0; 4] });
        let name = || Some("a.school.invalid".to_owned());
        Guard::on_machine(address, vec!["mine".to_owned()], name).check(&headers).is_ok()
    }

    #[test]
    fn programs_and_the_own_page_are_accepted() {
        for host in ["127.0.0.1:8000", "localhost:8000", "[::1]:8000", "Mine:8000", "mine"] {
            assert!(accepts(true, host, None), "{host}");
            assert!(accepts(true, host, Some(&format!("http://{host}"))), "{host}");
        }
        for host in ["alias:8000", "laptop.local:8000", "10.0.0.7:8000", "A.school.invalid:8000"] {
            assert!(accepts(false, host, None), "curl on another machine: {host}");
        }
    }

    #[test]
    fn other_sites_are_refused() {
        for is_loopback in [true, false] {
            for origin in ["http://site.invalid", "null", "http://127.0.0.1:8001"] {
                assert!(!accepts(is_loopback, "127.0.0.1:8000", Some(origin)), "{origin}");
            }
            assert!(!accepts(is_loopback, "b.school.invalid", None), "another machine's name");
            let rebound = Some("http://site.invalid:8000");
            assert!(!accepts(is_loopback, "site.invalid:8000", rebound), "a write after rebinding");
            assert!(!accepts(is_loopback, "site.invalid:8000", None), "a read after rebinding");
        }
    }
}
