// SPDX-License-Identifier: Apache-2.0

internal import Logging

/// The operations of one subject. It declares each service that it calls as a `@Given` property.
protocol SubjectService: Sendable {
    var context: ServiceContext { get }
}

extension SubjectService {
    var store: TenancyStore { context.store }
    var clock: PortalClock { context.clock }
    var provisioner: Provisioner { context.provisioner }
    var environments: [ClusterEnvironment] { context.environments }
    var messenger: Messenger { context.messenger }
    var logger: Logger { context.logger }

    func environment(_ name: String?) throws -> ClusterEnvironment { try context.environment(name) }
}

/// Holds a service by reference. Stored inline, it would bring along all the services below it, and unoptimized code
/// would copy those into every closure.
@propertyWrapper
final class Given<Service: Sendable>: Sendable {
    let wrappedValue: Service

    init(wrappedValue: Service) { self.wrappedValue = wrappedValue }
}
