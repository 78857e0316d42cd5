// SPDX-License-Identifier: Apache-2.0

extension Requests<Draft> {
    /// Asks for other tenants' topics, unless the application has asked already. A reader asks for the published
    /// product that has the topic, because a product's promises and notices are for its readers.
    package mutating func requestMissing(
        _ uses: [(OwnedTopic, TopicAccess.Operation)], for user: String, _ wish: ProjectWish, by account: Account,
        id: () -> String
    ) throws -> [ProjectAccess] {
        var found: [ProjectAccess] = []
        for (topic, operation) in uses {
            let environment = topic.environment
            let products = operation == .read ? try rows.products.list(ofTopic: topic.name, in: environment) : []
            let granted = try rows.access.grants(
                in: AccessScope(environment: environment, user: user, topic: topic.name)
            )
            .filter { $0.state != .removing }.compactMap { try find(ApprovalRequest.self, $0.request) }
            let open = try rows.access.openRequests(in: AccessScope(environment: environment, user: user))
            let earlier = (found.map(\.request) + granted + open).first { request in
                guard let access = request.access, access.operation == operation else { return false }
                return access.topic == topic.name || products.contains { $0.name == access.product }
            }
            if let earlier {
                if !found.contains(where: { $0.request.id == earlier.id }) {
                    found.append(ProjectAccess(request: earlier, isNew: false))
                }
                continue
            }
            let request: ApprovalRequest
            if let product = products.first(where: { $0.state == .published }) ?? products.first(where: \.isOffered) {
                request = try draft.products.requestAccess(
                    id: id(), toProduct: product.name, for: user, isMasked: wish.isMasked, purpose: wish.purpose,
                    expiresAt: nil, by: account)
            } else {
                request = try requestAccess(
                    id: id(), to: topic.name, for: user, operation, isMasked: operation == .read ? wish.isMasked : nil,
                    in: environment, purpose: wish.purpose, expiresAt: nil, by: account)
            }
            found.append(ProjectAccess(request: request, isNew: true))
        }
        guard uses.contains(where: { $0.1 == .read }) || wish.isMasked != true else {
            throw TenancyRefusal.invalid(
                field: "masked", "is only for reading another team's topic: a team's applications read its own in full",
                validValue: "")
        }
        return found
    }
}
