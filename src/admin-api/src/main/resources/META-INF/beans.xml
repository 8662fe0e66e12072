<!-- Makes Quarkus index the generated services. -->
<beans xmlns="https://jakarta.ee/xml/ns/jakartaee"/>
