// SPDX-License-Identifier: Apache-2.0

package import PortalWeb
internal import ReviewsModel

extension Feature {
    /// Access reviews, in which owners confirm or revoke access, and auditors get a report.
    package static let reviews = Feature(
        rules: ReviewRules(), services: ReviewServices.self, subjects: [ReviewsSubject.definition])
}
