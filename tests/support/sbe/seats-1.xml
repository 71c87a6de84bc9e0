<?xml version="1.0" encoding="UTF-8"?>
<!-- Version 1 of the schema of the service in tests/sim/cluster-nodes/releases. -->
<messageSchema package="example.seats" id="7002" version="1">
    <types>
        <composite name="messageHeader">
            <type name="blockLength" primitiveType="uint16"/>
            <type name="templateId" primitiveType="uint16"/>
            <type name="schemaId" primitiveType="uint16"/>
            <type name="version" primitiveType="uint16"/>
        </composite>
    </types>
    <message name="Sale" id="1" description="A request, its answer, and a row of the snapshot.">
        <field name="seat" id="1" type="uint32"/>
        <field name="buyer" id="2" type="uint32"/>
        <field name="fee" id="3" type="uint32"/>
    </message>
</messageSchema>
