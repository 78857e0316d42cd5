// SPDX-License-Identifier: Apache-2.0
#include "myelin_expat.h"

#include <limits.h>

bool myelin_xml_parse(
    const void *bytes, size_t count, void *owner, XML_StartElementHandler start, XML_CharacterDataHandler text,
    XML_EndElementHandler end) {
    XML_Parser parser = count <= INT_MAX ? XML_ParserCreate(NULL) : NULL;
    if (!parser) return false;
    XML_SetUserData(parser, owner);
    XML_SetElementHandler(parser, start, end);
    XML_SetCharacterDataHandler(parser, text);
    bool is_well_formed = XML_Parse(parser, bytes, (int)count, XML_TRUE) == XML_STATUS_OK;
    XML_ParserFree(parser);
    return is_well_formed;
}
