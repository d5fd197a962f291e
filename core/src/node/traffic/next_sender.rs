//! Finds the client that sends next, without asking all of them for each request.

use super::client::Client;

/// A tournament of the clients' next requests. Of two at the same time, the first client wins.
pub(super) struct NextSender {
    /// Times with their clients. The second half has each client; before that, place `n` has the
    /// winner of `2n` and `2n + 1`.
    places: Vec<(u64, u32)>,
}

impl NextSender {
    pub(super) fn among(clients: &[Client]) -> Self {
        let count = clients.len();
        let mut places = vec![(u64::MAX, 0); 2 * count];
        for (client, number) in clients.iter().zip(0..) {
            places[count + number as usize] = entry(client, number);
        }
        for place in (1..count).rev() {
            places[place] = places[2 * place].min(places[2 * place + 1]);
        }
        Self { places }
    }

    /// The time of the next request and its client, if it comes before a limit.
    #[inline]
    pub(super) fn before(&self, limit_ns: u64) -> Option<(u64, u32)> {
        self.places.get(1).copied().filter(|it| it.0 < limit_ns)
    }

    /// Notes that a client has sent.
    #[inline]
    pub(super) fn update(&mut self, client: &Client, number: u32) {
        let places = &mut self.places[..];
        let (mut place, mut winner) = (places.len() / 2 + number as usize, entry(client, number));
        while place > 1 {
            places[place] = winner;
            let other = places[place ^ 1];
            if other.0 < winner.0 || other.0 == winner.0 && other.1 < winner.1 {
                winner = other;
            }
            place /= 2;
        }
        places[place] = winner;
    }
}

#[inline]
fn entry(client: &Client, number: u32) -> (u64, u32) {
    (client.arrivals.next().unwrap_or(u64::MAX), number)
}
