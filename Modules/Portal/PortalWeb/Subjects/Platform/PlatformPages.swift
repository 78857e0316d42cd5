// SPDX-License-Identifier: Apache-2.0

struct PlatformPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { riskPages + quotaPages + policyPages + driftPages + auditPages }
}
