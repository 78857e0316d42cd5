// SPDX-License-Identifier: Apache-2.0

internal import Text

package enum LakeEndpoints {
    package static let tables = Endpoint<NoContent, List<LakeTableView>>(
        .get, "tables", "The Iceberg tables that I may read", .account, query: [.environment] + .paging)
    package static let switchOn = Endpoint<TableWish, LakeTableView>(
        .put, "topics/{topic}/table", "Keep an Iceberg table of a topic, or change its settings", .developer,
        query: [.environment, .confirmsLoss, .requiresInference])
    package static let table = Endpoint<NoContent, LakeTableView>(
        .get, "topics/{topic}/table", "A topic's table: state, lag, size and columns", .account, query: [.environment])
    package static let rebuild = Endpoint<NoContent, LakeTableView>(
        .post(retry: .resumed), "topics/{topic}/table/rebuild",
        "Replace a table by one of the records that its topic has now", .admin, query: [.environment, .confirmsLoss])
    package static let acceptLoss = Endpoint<LossAcceptance, LakeTableView>(
        .post(retry: .resumed), "topics/{topic}/table/accept-loss",
        "Accept a table's flaw, or let a mask delete the values that only the table has", .admin, query: [.environment])
    package static let withdrawMasks = Endpoint<MaskWithdrawal, LakeTableView>(
        .post(retry: .resumed), "topics/{topic}/table/withdraw-masks",
        "Free a table from masks that it has learned from schemas", .platformAdmin, query: [.environment])
    package static let switchOff = Endpoint<NoContent, NoContent>(
        .delete, "topics/{topic}/table", "Delete a topic's table with its files", .admin,
        query: [.environment, .confirmsLoss])
    package static let switchAllOn = Endpoint<ProductTablesWish, ProductTablesView>(
        .put, "products/{product}/table", "Keep a table of each topic of a product, later ones too", .developer)
    package static let productTables = Endpoint<NoContent, ProductTablesView>(
        .get, "products/{product}/table", "The tables of a product's topics", .account)
    package static let switchAllOff = Endpoint<NoContent, NoContent>(
        .delete, "products/{product}/table", "Delete the tables of a product's topics", .admin, query: [.confirmsLoss])
}

extension Parameter {
    package static let confirmsLoss = Parameter(
        name: "confirm", meaning: "Needed if rows are deleted: the topic may no longer have their records",
        schema: ["type": "boolean"])
    package static let requiresInference = Parameter(
        name: "requireInfer", meaning: "Refuses `infer` if the topic has a schema. Without it, `infer` is then ignored",
        schema: ["type": "boolean"])
}
