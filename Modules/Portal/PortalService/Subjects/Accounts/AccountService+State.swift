// SPDX-License-Identifier: Apache-2.0

internal import Synchronization
internal import Tenancy

extension AccountService {
    /// The settings and limits of signing in, which all calls share.
    final class State: Sendable {
        let signInRules: SignInRules
        let registration: AccountRegistration
        /// Lets the first administrator register at this portal, until it restarts.
        let setupCode = Secret.random(count: 24)
        let provider: IdentityProvider?
        let passwords: PasswordWorker
        /// Limits registrations per client address, so that one client cannot fill the portal's topic with accounts.
        let newcomers = UseLimit(perSecond: 1, burst: 2_000)
        /// Limits wrong passwords per pair of email and client address.
        let guesses = UseLimit(perSecond: 0.1, burst: 10)
        /// Limits failed sign-ins per email and per address. It is generous because many people may share an address.
        let failures = UseLimit(perSecond: 1, burst: 100)
        let tokenUses = TokenUses()
        let linkMailing = LinkMailing()
        /// The rows have every change that any portal made before this uptime.
        let rowsConfirmedAt = Mutex<Duration?>(nil)

        init(
            signInRules: SignInRules, registration: AccountRegistration, provider: IdentityProvider?,
            passwords: PasswordWorker
        ) {
            self.provider = provider
            self.signInRules = signInRules
            self.registration = registration
            self.passwords = passwords
        }
    }
}
