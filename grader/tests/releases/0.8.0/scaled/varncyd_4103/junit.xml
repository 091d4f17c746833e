<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lab: varncyd_4103" tests="3" skipped="0" failures="0" errors="0" time="0.064">
    <testsuite name="2A" tests="3" skipped="0" errors="0" failures="0">
        <testcase name="initial_election" classname="2A" time="0.013"/>
        <testcase name="re_election" classname="2A" time="0.023"/>
        <testcase name="many_elections" classname="2A" time="0.028"/>
    </testsuite>
</testsuites>
