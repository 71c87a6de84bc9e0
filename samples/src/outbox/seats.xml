<?xml version="1.0" encoding="UTF-8"?>
<!-- `npm run codegen` writes the folder generated/ from this schema. In your project, aeron-sbe does that. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="seats" id="21" version="0">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="varData">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="Result" encodingType="uint8">
      <validValue name="SOLD">1</validValue>
      <validValue name="TAKEN">2</validValue>
      <validValue name="BAD_DEADLINE" description="It has passed, or is too far ahead. An earlier copy of the request may have succeeded.">3</validValue>
    </enum>
  </types>
  <sbe:message name="Buy" id="1" description="A request of a client.">
    <field name="requestId" id="1" type="uint64" description="Random, and the same in each repetition."/>
    <field name="deadlineMs" id="2" type="int64" description="Since 1970, and the same in each repetition."/>
    <field name="seat" id="3" type="uint16"/>
  </sbe:message>
  <sbe:message name="Reply" id="2" description="The answer to Buy. Snapshots hold the answers that are remembered.">
    <field name="requestId" id="1" type="uint64"/>
    <field name="timeMs" id="2" type="int64" description="When the service handled the request."/>
    <field name="result" id="3" type="Result"/>
  </sbe:message>
  <sbe:message name="Sale" id="3" description="An event of the feed. Snapshots hold those that are in the outbox.">
    <field name="sequence" id="1" type="uint32" description="The first sale has 1."/>
    <field name="seat" id="2" type="uint16"/>
  </sbe:message>
  <sbe:message name="Fetch" id="4" description="The relay confirms sales, and asks for the next ones.">
    <field name="requestId" id="1" type="uint64"/>
    <field name="durableSequence" id="2" type="uint32" description="The last sale that is on the disk of the feed."/>
  </sbe:message>
  <sbe:message name="Batch" id="5" description="The answer to Fetch.">
    <field name="requestId" id="1" type="uint64"/>
    <field name="deletedSequence" id="2" type="uint32" description="The last sale that has left the outbox."/>
    <group name="sales" id="3">
      <field name="sequence" id="4" type="uint32"/>
      <data name="event" id="5" type="varData" description="An encoded Sale, which the relay forwards unchanged."/>
    </group>
  </sbe:message>
  <sbe:message name="SoldSeat" id="6" description="Only in snapshots.">
    <field name="seat" id="1" type="uint16"/>
  </sbe:message>
</sbe:messageSchema>
