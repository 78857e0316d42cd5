// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
package import PortalWeb

extension Feature {
    /// Posts, use cases, and the adoption that is measured from both.
    package static let community = Feature(
        rules: CommunityRules(), services: CommunityServices.self,
        subjects: [UseCasesSubject.definition, CommunitySubject.definition, AdoptionSubject.definition])
}
