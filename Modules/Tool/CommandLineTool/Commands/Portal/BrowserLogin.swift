// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

/// Gets a token that the user approves in the portal. The browser can be on another machine, so it works over SSH.
struct BrowserLogin: ParsableArguments {
    @Flag(help: "Approve the login in a browser. This is the default if the portal has single sign-on.")
    var browser = false

    func isChosen(beside options: PortalLoginOptions, at portal: PortalSession) async throws -> Bool {
        guard options.email == nil, options.passwordFile == nil else {
            if browser { throw Failure.usage("--browser does not go with --email or --password-file", advice: []) }
            return false
        }
        if browser { return true }
        // If no portal answers, the login by password reports that.
        return (try? await portal.call(PortalCall(AccountEndpoints.signInMethods))).map {
            $0.hasSSO || !$0.hasPasswords
        }
            ?? false
    }

    func token(_ wish: TokenWish, from portal: PortalSession, in context: CommandEnvironment) async throws -> (
        token: String, email: String
    ) {
        let request = PortalCall(
            SSOEndpoints.beginLogin, body: NewDeviceLogin(label: wish.label, isReadOnly: wish.isReadOnly))
        let login = try await portal.call(request.adding(unchecked: ["expires": .optional(wish.expires)]))
        context.console.note("Open \(login.url) in a browser, and type the code \(login.userCode)".printable)
        let poll = PortalCall(SSOEndpoints.pollLogin, body: DeviceCode(deviceCode: login.deviceCode))
        let deadline = ContinuousClock.now + .seconds(min(max(0, login.lifeSeconds), 3_600))
        var cause = "nobody has approved the login in time"
        while ContinuousClock.now < deadline {
            try await Task.sleep(for: .seconds(min(max(1, login.intervalSeconds), 60)))
            do {
                let result = try await portal.ask(poll)
                if let token = result.token, let email = result.email { return (token, email) }
            } catch let refusal as PortalRefusal {
                // A busy portal does not end the login.
                guard [429, 503].contains(refusal.problem.status) else { throw Failure(refusal.problem.detail) }
                cause = refusal.problem.detail
            }
        }
        throw Failure(cause, advice: ["Run the command again."])
    }
}
