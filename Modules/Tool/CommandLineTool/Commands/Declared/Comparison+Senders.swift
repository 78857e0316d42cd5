// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import PortalAPI
import Tenancy

// Applications that can only write one topic. They are created after the topics.
extension Comparison {
    func change(ofSender application: DeclaredState.Application) throws -> Change? {
        guard let sender = application.sender else { return nil }
        let name = application.name
        if let found = try found(name, at: application.place) {
            guard found.sendsTo == sender.topic, sender.signature == nil || sender.signature == found.signature else {
                throw unchangeable(application)
            }
            return nil
        }
        try check(.developer, in: name.tenant, at: application.place)
        var fields = [Change.Field("sendsTo", from: nil, to: sender.topic)]
        if let scheme = sender.signature { fields.append(Change.Field("signature", from: nil, to: scheme.rawValue)) }
        var change = Change(
            action: .create, subject: "application \(name)", fields: fields,
            call: PortalCall.create(name, in: known.environment, sender: sender), place: application.place,
            notes: ["gets its key by: myelin app rotate \(name)"])
        if known.topics[sender.topic] == nil {
            guard declared.topics.contains(where: { $0.name == sender.topic }) else {
                throw impossible(application.place, "there is no topic '\(sender.topic)'")
            }
            change.prerequisites = ["topic \(sender.topic)"]
        }
        return try rehearsed(change) { try $0.createApplication(name.name, of: name.tenant, as: .client) }
    }

    func unchangeable(_ application: DeclaredState.Application) -> Failure {
        impossible(
            application.place, "'sendsTo' and 'signature' of application '\(application.name)' cannot change",
            advice: "Declare an application with another name, or delete this one first.")
    }
}
