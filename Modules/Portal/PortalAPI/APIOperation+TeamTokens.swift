// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension APIOperation {
    /// The core's routes that a team's token may call, if it has the role. A feature lists its own in its `Subject`.
    ///
    /// No route here may give a person a role or a token, decide a request, or store anything under the caller's name
    /// that a later token of that name would inherit.
    package static let forTeamTokens: [APIOperation] = [
        // The team, and the platform's rules.
        AccountEndpoints.me.operation, AccountEndpoints.environments.operation, TenantEndpoints.tenants.operation,
        TenantEndpoints.tenant.operation, TenantEndpoints.editTenant.operation, TenantEndpoints.checkTenant.operation,
        TenantEndpoints.members.operation, TenantEndpoints.costCentres.operation, TenantEndpoints.accessRules.operation,
        TenantEndpoints.repairAccessRules.operation, PlatformEndpoints.health.operation,
        PlatformEndpoints.policies.operation, ResidencyEndpoints.personalDataRule.operation,
        NoticeEndpoints.notices.operation, WebhookEndpoints.webhooks.operation,
        // Applications and keys.
        ApplicationEndpoints.findApplications.operation, ApplicationEndpoints.applications.operation,
        ApplicationEndpoints.application.operation, ApplicationEndpoints.activity.operation,
        ApplicationEndpoints.applicationSettings.operation, ApplicationEndpoints.createApplication.operation,
        ApplicationEndpoints.changeApplication.operation, ApplicationEndpoints.deleteApplication.operation,
        ApplicationEndpoints.rotateKey.operation, ApplicationEndpoints.revokeKey.operation,
        ApplicationEndpoints.addKey.operation, ApplicationEndpoints.keyEntry.operation,
        ApplicationEndpoints.endKey.operation, ApplicationEndpoints.createSender.operation,
        ApplicationEndpoints.setSecret.operation, ApplicationEndpoints.flinkScript.operation,
        ApplicationEndpoints.prepareFlinkJob.operation,
        ApplicationEndpoints.revoke.operation, IdentityEndpoints.loginOptions.operation,
        IdentityEndpoints.list.operation,
        IdentityEndpoints.add.operation, IdentityEndpoints.identity.operation, IdentityEndpoints.end.operation,
        IdentityEndpoints.delegations.operation,
        // Topics and tables, without their records.
        TopicEndpoints.topics.operation, TopicEndpoints.topic.operation, TopicEndpoints.createTopic.operation,
        TopicEndpoints.checkTopic.operation, TopicEndpoints.editTopic.operation, TopicEndpoints.checkEdit.operation,
        TopicEndpoints.promote.operation, TopicEndpoints.checkPromotion.operation, TopicEndpoints.deleteTopic.operation,
        TopicEndpoints.partitions.operation,
        LakeEndpoints.table.operation, LakeEndpoints.productTables.operation, LakeEndpoints.switchOn.operation,
        LakeEndpoints.switchAllOn.operation,
        // Derived topics, without the preview of their records.
        DerivedEndpoints.list.operation, DerivedEndpoints.show.operation, DerivedEndpoints.check.operation,
        DerivedEndpoints.create.operation, DerivedEndpoints.edit.operation, DerivedEndpoints.pause.operation,
        DerivedEndpoints.resume.operation, DerivedEndpoints.replay.operation, DerivedEndpoints.delete.operation,
        // Schemas.
        SchemaEndpoints.subject.operation, SchemaEndpoints.version.operation, SchemaEndpoints.diff.operation,
        SchemaEndpoints.check.operation, SchemaEndpoints.trial.operation, SchemaEndpoints.register.operation,
        SchemaEndpoints.editRules.operation, SchemaEndpoints.subjects.operation, SchemaEndpoints.subjectState.operation,
        SchemaEndpoints.registeredVersion.operation,
        // Requests, which only people decide.
        RequestEndpoints.requests.operation, RequestEndpoints.request.operation,
        RequestEndpoints.requestAccess.operation, RequestEndpoints.revoke.operation, RegionEndpoints.copies.operation,
        RegionEndpoints.requestCopy.operation, ProductEndpoints.requestProduct.operation,
        // Products.
        ProductEndpoints.products.operation, ProductEndpoints.product.operation, ProductEndpoints.gate.operation,
        ProductEndpoints.createProduct.operation, ProductEndpoints.editProduct.operation,
        ProductEndpoints.publishProduct.operation, ProductEndpoints.deleteProduct.operation,
        ContractEndpoints.contract.operation, ContractEndpoints.planImport.operation,
        ContractEndpoints.importContract.operation, TermsEndpoints.terms.operation, TermsEndpoints.history.operation,
        // What a deployment checks.
        GroupEndpoints.groups.operation, GroupEndpoints.group.operation, GroupEndpoints.history.operation,
        LineageEndpoints.lineage.operation, LineageEndpoints.impact.operation, LineageEndpoints.tenantEvents.operation,
        CompletenessEndpoints.completeness.operation, CompletenessEndpoints.pipeline.operation,
        CompletenessEndpoints.objectives.operation, CompletenessEndpoints.setObjectives.operation,
    ]
}
