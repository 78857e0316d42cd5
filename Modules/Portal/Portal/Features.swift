// SPDX-License-Identifier: Apache-2.0

internal import AlertsPortal
internal import CommunityPortal
internal import ConnectPortal
internal import DirectoryPortal
internal import EncryptionPortal
package import PortalWeb
internal import PostgresPortal
internal import ReviewsPortal
internal import SSOPortal
internal import SubscriptionsPortal

extension Feature {
    /// The one list of the portal's features.
    package static let all: [Feature] = [
        .connect, .subscriptions, .alerts, .community, .reviews, .sso, .directory, .encryption, .postgres,
    ]
}

extension Subject {
    package static let all = Subject.all(with: Feature.all)
}
