<!-- Apache's releases log with logback. Clients stay silent, and servers set the level. -->
<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{ISO8601} %-5p [%t:%c{0}] %m%n</pattern>
    </encoder>
  </appender>
  <root level="${test.log.level:-OFF}">
    <appender-ref ref="CONSOLE" />
  </root>
</configuration>
