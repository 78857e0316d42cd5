// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct SchemaCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "schema", abstract: "Registers, checks and migrates schemas in Avro, JSON Schema and Protobuf.",
        discussion: """
            Asks the cluster's own registry, or with --registry any that has Confluent's REST API. The values of the \
            topic orders usually have the subject orders-value. A subject in a context is written :.staging:orders-value, \
            and a version orders-value:3.

            EXAMPLES:
              myelin schema register orders-value order.avsc
              myelin schema check orders-value order.avsc
              myelin schema get orders-value
              myelin schema list --registry http://registry:8081
            """,
        subcommands: [
            SchemaRegister.self, SchemaInfer.self, SchemaGet.self, SchemaList.self, SchemaCheck.self,
            SchemaCompare.self,
            SchemaDelete.self, SchemaConfig.self, SchemaMode.self, SchemaContexts.self, SchemaImport.self,
            SchemaExport.self,
        ])
}
