<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lab: quillada_4101" tests="3" skipped="0" failures="0" errors="0" time="0.101">
    <testsuite name="2A" tests="3" skipped="0" errors="0" failures="0">
        <testcase name="initial_election" classname="2A" time="0.007"/>
        <testcase name="re_election" classname="2A" time="0.032"/>
        <testcase name="many_elections" classname="2A" time="0.062"/>
    </testsuite>
</testsuites>
