// SPDX-License-Identifier: Apache-2.0

package import Tenancy

extension TopicService {
    /// Withholds a storage topic of Kafka Connect from everybody but these applications.
    package func assign(
        _ name: String, in environment: String?, toWorkers users: [String], by account: Account
    ) async throws {
        let environment = try self.environment(environment)
        try await provisioner.lookAgain(at: name, in: environment)
        let rows = try await store.change { try $0.workers.assign(name, in: environment.name, to: users, by: account) }
        for row in rows { try await provisioner.settle(row) }
    }

    /// Gives a withheld topic its readers and its table back.
    package func open(_ name: String, in environment: String?, by account: Account) async throws {
        let environment = try await context.environmentName(environment)
        let rows = try await store.change { try $0.workers.open(name, in: environment, by: account) }
        for row in rows { try await provisioner.settle(row) }
    }
}
