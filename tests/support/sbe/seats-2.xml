<?xml version="1.0" encoding="UTF-8"?>
<!-- Version 2 of the schema of the service in tests/sim/cluster-nodes/releases. -->
<messageSchema package="example.seats" id="7002" version="2">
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
        <field name="note" id="9" type="uint32" presence="optional" sinceVersion="2"/>
    </message>
    <message name="Switch" id="2" sinceVersion="2" description="Switches the change on.">
        <field name="seat" id="1" type="uint32"/>
    </message>
    <message name="Gift" id="3" sinceVersion="2" description="A new request, and a row of a new table.">
        <field name="seat" id="1" type="uint32"/>
        <field name="buyer" id="2" type="uint32"/>
    </message>
    <message name="WideSale" id="4" sinceVersion="2" description="A row in the new format of the snapshot.">
        <field name="seat" id="1" type="double"/>
        <field name="buyer" id="2" type="double"/>
        <field name="fee" id="3" type="double"/>
    </message>
</messageSchema>
