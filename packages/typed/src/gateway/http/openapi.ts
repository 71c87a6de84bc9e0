// SPDX-License-Identifier: Apache-2.0
/** Generates a gateway's OpenAPI document from its routes. */
import { CALL_ERRORS, type CallErrorCode, type JsonSchema } from '@aeron/service-protocol/internal';
import type { GatewayConfig } from '../config/gateway-config.ts';
import { HTTP_STATUS_BY_CODE, SERVICE_ERROR_STATUS } from './errors.ts';
import { JSON_TYPE, STREAM_TYPE } from './exchange.ts';
import { objectOf, type Parameter, type Route } from './route.ts';

const DESCRIPTION =
  'Types that JSON does not support are written as {"$bytes": base64}, {"$bigint": digits}, {"$date": ISO 8601} and {"$number": "NaN"}.';
const EVENT_STREAM_SCHEMA = {
  type: 'string',
  description:
    'A stream of server-sent events. The data of each event is one message, and its id is the checkpoint from which to resume. An event named "failure" carries an error instead.',
};

export function openApiOf(routes: readonly Route[], { service }: GatewayConfig): object {
  const paths: Record<string, object> = {};
  const schemas: Record<string, JsonSchema> = { Error: errorSchemaOf(service.errors) };
  /** Moves a schema that refers to its own parts into `components/schemas`, so that its `$ref`s can be resolved. */
  const hoistSchema = (schema: JsonSchema): JsonSchema => {
    const name = `Input${Object.keys(schemas).length}`;
    const $ref = `#/components/schemas/${name}`;
    const text = JSON.stringify(schema);
    if (!text.includes('"$ref":"#')) {
      return schema;
    }
    schemas[name] = JSON.parse(text.replaceAll('"$ref":"#', `"$ref":"${$ref}`));
    return { $ref };
  };
  for (const each of routes) {
    paths[each.path] = { ...paths[each.path], [each.method.toLowerCase()]: operationOf(each, hoistSchema) };
  }
  const content = { [JSON_TYPE]: { schema: { $ref: '#/components/schemas/Error' } } };
  return {
    openapi: '3.1.0',
    info: { title: 'Aeron gateway', version: String(service.version), description: DESCRIPTION },
    paths,
    security: [{ token: [] }],
    components: {
      schemas,
      responses: { Error: { description: 'The call failed.', content } },
      securitySchemes: { token: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT' } },
    },
  };
}

function operationOf(route: Route, hoistSchema: (schema: JsonSchema) => JsonSchema): object {
  const rows = Object.entries(route.parameters);
  const fields = rows.filter(([, row]) => row.in === 'body');
  const required = fields.filter(([, row]) => !('default' in row)).map(([name]) => name);
  const body = objectOf(Object.fromEntries(fields.map(([name, row]) => [name, schemaOf(row)])), required);
  const content = Object.entries(route.content ?? { [JSON_TYPE]: { ...body, additionalProperties: false } });
  return {
    operationId: route.id,
    tags: [route.path.split('/')[1]],
    description: route.doc,
    parameters: rows
      .filter(([, row]) => row.in !== 'body')
      .map(([name, row]) => ({ name, in: row.in, required: !('default' in row), schema: schemaOf(row) })),
    ...(route.method === 'POST' && {
      requestBody: {
        required: required.length > 0,
        content: Object.fromEntries(content.map(([type, schema]) => [type, { schema: hoistSchema(schema) }])),
      },
    }),
    responses: {
      200: {
        description: 'The call succeeded.',
        content: {
          [JSON_TYPE]: { schema: route.result },
          ...(route.streamOf && { [STREAM_TYPE]: { schema: EVENT_STREAM_SCHEMA } }),
        },
      },
      default: { $ref: '#/components/responses/Error' },
    },
  };
}

function schemaOf({ kind, doc = kind.doc, default: value }: Parameter): JsonSchema {
  return { ...kind.schema, description: doc, default: value };
}

function errorSchemaOf(declaredErrorCodes: readonly string[]): JsonSchema {
  const lines = [
    ...declaredErrorCodes.map((code) => `- ${code} (${SERVICE_ERROR_STATUS}): An error declared by the service.`),
    ...Object.entries(HTTP_STATUS_BY_CODE).map(
      ([code, status]) => `- ${code} (${status}): ${CALL_ERRORS[code as CallErrorCode]}`,
    ),
  ];
  const properties = {
    code: { type: 'string', description: lines.join('\n') },
    outcome: {
      enum: ['not-applied', 'unknown'],
      description: 'If the outcome is unknown, retry only with an idempotency key.',
    },
    message: { type: 'string' },
  };
  return objectOf({ ...properties, data: {} }, Object.keys(properties));
}
