//! One running Go program. Its `main` is a future that is pending between two steps.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use parking_lot::Mutex;
use wasmtime::{Error, Result, Store};

use super::engine::Module;
use super::protocol::{Goroutine, Step, Values};
use super::sampler;
use super::state::{Environment, Exchange, State};

pub(crate) struct Instance {
    main: Pin<Box<dyn Future<Output = Result<()>> + Send>>,
    exchange: Arc<Mutex<Exchange>>,
}

impl Instance {
    /// The first step starts Go's runtime, and runs the main goroutine.
    pub(crate) fn new(module: &'static Module, environment: Environment) -> Self {
        let exchange = Arc::<Mutex<Exchange>>::default();
        let state = State {
            environment,
            exchange: exchange.clone(),
            memory: None,
            places: Vec::new(),
            marks: None,
            state_numbers: BTreeMap::new(),
            unread_hosts: &[],
        };
        let main = Box::pin(async move {
            let mut store = Store::new(module.0.module().engine(), state);
            let instance = module.0.instantiate_async(&mut store).await?;
            store.data_mut().memory = instance.get_memory(&mut store, "memory");
            let _before_the_store = scopeguard::guard((), |()| sampler::unwatch());
            instance.get_typed_func(&mut store, "_start")?.call_async(&mut store, ()).await
        });
        Self { main, exchange }
    }

    /// Runs `goroutine` until its next request. Must not be called after the program has ended.
    pub(crate) fn step(&mut self, goroutine: Goroutine, input: Values, now_nanos: u64) -> Step {
        let mut exchange = self.exchange.lock();
        exchange.next = goroutine;
        exchange.input = input;
        exchange.now_nanos = now_nanos;
        // SAFETY: `main` owns the instance, and its guard runs before that is dropped.
        unsafe { sampler::watch(exchange.sampled) };
        drop(exchange);
        let polled = self.main.as_mut().poll(&mut Context::from_waker(Waker::noop()));
        sampler::unwatch();
        let mut step = std::mem::take(&mut self.exchange.lock().step);
        if let Poll::Ready(result) = polled {
            step.end = Some(result.err().unwrap_or_else(|| Error::msg("the program has ended")));
        }
        step
    }
}
