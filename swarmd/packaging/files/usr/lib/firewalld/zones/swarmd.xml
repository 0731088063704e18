<?xml version="1.0" encoding="utf-8"?>
<zone target="ACCEPT">
  <short>swarmd</short>
  <description>Tasks of swarmd on this node and on others. Like the zone of Docker, it accepts their traffic.</description>
  <interface name="swarmd-gw"/>
  <interface name="swarmd-ingress"/>
</zone>
