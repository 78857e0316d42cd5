// SPDX-License-Identifier: Apache-2.0

package import PortalWeb
internal import Tenancy

extension Feature {
    /// The tool's login through a browser, and the JWTs of people and pipelines.
    package static let sso = Feature(rules: SSORules(), services: SSOServices.self, subjects: [SSOSubject.definition])
}

private struct SSORules: FeatureRules {
    /// An approved login would otherwise yield a token once its account is enabled again.
    func follow(_ event: CoreEvent, in draft: inout Draft) throws {
        guard case .accountDisabled(let account) = event else { return }
        for login in try draft.all(DeviceLogin.self, where: "account", is: account.email) { draft.delete(login) }
    }
}
