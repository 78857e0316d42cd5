// SPDX-License-Identifier: Apache-2.0

internal import Logging

/// The operations of one subject. It holds only references, so `SelfService` makes one for each call at no cost.
protocol SubjectService: Sendable {
    /// Leads to the other subjects.
    var service: SelfService { get }
}

extension SubjectService {
    var store: TenancyStore { service.store }
    var clock: PortalClock { service.clock }
    var provisioner: Provisioner { service.provisioner }
    var environments: [ClusterEnvironment] { service.environments }
    var messenger: Messenger { service.messenger }
    var logger: Logger { service.logger }

    func environment(_ name: String?) throws -> ClusterEnvironment { try service.environment(name) }
}
