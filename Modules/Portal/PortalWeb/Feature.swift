// SPDX-License-Identifier: Apache-2.0

package import PortalService
package import Tenancy

/// A part of the portal that the core does not know. The module `Portal` has the list of them.
///
/// - SeeAlso: Modules/Portal/Features/README.md
package struct Feature: Sendable {
    package let rules: any FeatureRules
    package let services: any FeatureServices.Type
    fileprivate let subjects: [Subject]

    package init(rules: any FeatureRules, services: any FeatureServices.Type, subjects: [Subject]) {
        self.rules = rules
        self.services = services
        self.subjects = subjects
    }
}

extension Subject {
    /// The core's subjects, with those of the features in their places.
    package static func all(with features: [Feature]) -> [Subject] {
        var subjects = core
        for subject in features.flatMap(\.subjects) {
            guard let after = subject.after else {
                subjects.append(subject)
                continue
            }
            guard let index = subjects.firstIndex(where: { ObjectIdentifier($0.pages) == ObjectIdentifier(after) })
            else { preconditionFailure("\(subject.pages) follows \(after), which no subject has") }
            subjects.insert(subject, at: index + 1)
        }
        return subjects
    }
}
