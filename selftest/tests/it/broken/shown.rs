//! A reference that applies nothing, and passes an extra state of any type to `show_state`.

use std::fmt::Debug;
use std::sync::Arc;

use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt::sync::Mutex;

use super::{Behaviour, DeliversNothing};

/// A state that each call of `start` changes.
pub(crate) trait Extra: Debug + Default + Send + 'static {
    fn change(&mut self) {}
}

pub(crate) struct Shows<T>(DeliversNothing<false>, Arc<Mutex<T>>);

impl<T: Extra> Behaviour for Shows<T> {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let extra = Arc::new(Mutex::new(T::default()));
        labapi::extensions::show_state(&extra, |it| it);
        Self(Behaviour::make(peers, me, persister, apply), extra)
    }

    fn services(&self) -> Vec<Service> {
        self.0.services()
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.1.lock().change();
        self.0.start(command)
    }

    fn state(&self) -> State {
        self.0.state()
    }
}
