<?xml version="1.0" encoding="ISO-8859-1" ?>
<!-- A registrar that challenges every request, insists on a longer expiry, and reports another port as a NAT would. -->
<scenario name="registrar">
  <recv request="REGISTER" />
  <send><![CDATA[
    SIP/2.0 423 Interval Too Brief
    [last_Via:];received=127.0.0.1
    [last_From:]
    [last_To:];tag=registrar
    [last_Call-ID:]
    [last_CSeq:]
    Min-Expires: 600
    Content-Length: 0
  ]]></send>
  <recv request="REGISTER" />
  <send><![CDATA[
    SIP/2.0 401 Unauthorized
    [last_Via:]=40000;received=127.0.0.9
    [last_From:]
    [last_To:];tag=registrar
    [last_Call-ID:]
    [last_CSeq:]
    WWW-Authenticate: Digest realm="provider.test", nonce="47ebe028cda119c35d4877b383027d28da013815", qop="auth", algorithm=MD5
    Content-Length: 0
  ]]></send>
  <recv request="REGISTER">
    <action>
      <verifyauth assign_to="valid" username="hubbub" password="p@ss:word" />
      <ereg regexp="hubbub@127.0.0.9:40000" search_in="hdr" header="Contact:" check_it="true" assign_to="match" />
      <ereg regexp="600" search_in="hdr" header="Expires:" check_it="true" assign_to="match" />
      <ereg regexp="hubbub@provider.test" search_in="hdr" header="From:" check_it="true" assign_to="match" />
    </action>
  </recv>
  <nop next="accept" test="valid" />
  <recv request="NEVER" />
  <label id="accept" />
  <send><![CDATA[
    SIP/2.0 200 OK
    [last_Via:]=40000;received=127.0.0.9
    [last_From:]
    [last_To:];tag=registrar
    [last_Call-ID:]
    [last_CSeq:]
    [last_Contact:];expires=600
    Content-Length: 0
  ]]></send>
  <recv request="REGISTER">
    <action>
      <ereg regexp="127.0.0.9:40000.*expires=0" search_in="hdr" header="Contact:" check_it="true" assign_to="match" />
    </action>
  </recv>
  <send><![CDATA[
    SIP/2.0 200 OK
    [last_Via:]
    [last_From:]
    [last_To:];tag=registrar
    [last_Call-ID:]
    [last_CSeq:]
    Content-Length: 0
  ]]></send>
  <Reference variables="match" />
</scenario>
