// SPDX-License-Identifier: Apache-2.0

internal import Ledger
package import Primitives
package import Tenancy
package import Usage
internal import UsageStore

/// What an application has done lately, as the brokers' usage reports tell it.
package struct ApplicationActivity: Sendable {
    package static let dayCount = 14

    /// When it last wrote, read or committed; nil if it never has.
    package let lastUsedAt: Timestamp?
    package let days: ClosedRange<Day>
    /// One for each of `days`.
    package let daily: [Consumption]

    package var total: Consumption { daily.reduce(into: Consumption(), +=) }
}

// The callers have read these applications for an account, and so have checked its rights.
extension ApplicationService {
    package func activity(of application: ClientApplication, dayCount: Int = ApplicationActivity.dayCount) async throws
        -> ApplicationActivity
    {
        let days = clock.days(last: dayCount)
        var daily = Array(repeating: Consumption(), count: days.count)
        if let environment = environments.first(where: { $0.name == application.environment }) {
            // Earlier days are those of a deleted application with the same name.
            let own = max(days.lowerBound, min(Day(application.createdAt), days.upperBound))...days.upperBound
            for each in try await usageService.flows(of: .principal(application.user), in: own, of: environment)
            where each.user == application.tenant {
                daily[days.lowerBound.distance(to: each.flow.day)] += each.flow.use
            }
        }
        return ApplicationActivity(
            lastUsedAt: try await lastUses(of: [application])[application.id], days: days, daily: daily)
    }

    /// By the id of each application that has been used.
    package func lastUses(of applications: [ClientApplication]) async throws -> [String: Timestamp] {
        var times: [String: Timestamp] = [:]
        for environment in environments {
            let own = applications.filter { $0.environment == environment.name }
            guard !own.isEmpty else { continue }
            let last: [Timestamp?] = try await environment.usage.read { rows in
                try own.map { try rows.contacts(of: .principal($0.user)).compactMap(\.usedAt).max() }
            }
            for case (let application, let time?) in zip(own, last) where time >= application.createdAt {
                times[application.id] = time
            }
        }
        return times
    }

    /// The client's settings without the password.
    ///
    /// - Throws: Soon if the cluster does not answer, so that a page can do without them.
    package func connection(of application: ClientApplication) async throws -> [String: String] {
        let environment = try self.environment(application.environment)
        try environment.requireAnswers()
        return try await environment.within(.pagePart) { try await clientConfig(of: application.user, in: environment) }
    }
}
