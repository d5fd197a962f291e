//! Finds the client that sends next, without asking all of them for each request.

use super::client::Client;

/// A tournament of the clients' next requests. Of two at the same time, the first client wins.
pub(super) struct NextSender {
    /// The second half has the request of each client; before that, place `n` has the winner of
    /// `2n` and `2n + 1`.
    places: Vec<NextRequest>,
}

/// The next request of a client.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct NextRequest {
    /// `u64::MAX` if the client has stopped.
    pub(super) at_ns: u64,
    pub(super) client: u32,
}

impl NextRequest {
    const NEVER: Self = Self {
        at_ns: u64::MAX,
        client: 0,
    };

    #[inline]
    fn new(client: &Client, number: u32) -> Self {
        Self {
            at_ns: client.arrivals.next().unwrap_or(u64::MAX),
            client: number,
        }
    }

    #[inline]
    fn is_before(self, other: Self) -> bool {
        self.at_ns < other.at_ns || (self.at_ns == other.at_ns && self.client < other.client)
    }
}

impl NextSender {
    pub(super) fn among(clients: &[Client]) -> Self {
        let count = clients.len();
        let mut places = vec![NextRequest::NEVER; 2 * count];
        for (client, number) in clients.iter().zip(0..) {
            places[count + number as usize] = NextRequest::new(client, number);
        }
        for place in (1..count).rev() {
            places[place] = places[2 * place].min(places[2 * place + 1]);
        }
        Self { places }
    }

    /// The next request of any client, if it comes before a limit.
    #[inline]
    pub(super) fn before(&self, limit_ns: u64) -> Option<NextRequest> {
        self.places.get(1).copied().filter(|it| it.at_ns < limit_ns)
    }

    /// Notes that a client has sent.
    #[inline]
    pub(super) fn update(&mut self, client: &Client, number: u32) {
        let places = &mut self.places[..];
        let mut place = places.len() / 2 + number as usize;
        let mut winner = NextRequest::new(client, number);

        // Replay the matches from the client's place up to the final.
        while place > 1 {
            places[place] = winner;
            let opponent = places[place ^ 1];
            if opponent.is_before(winner) {
                winner = opponent;
            }
            place /= 2;
        }
        places[place] = winner;
    }
}
