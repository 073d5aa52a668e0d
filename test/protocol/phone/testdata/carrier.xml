<?xml version="1.0" encoding="ISO-8859-1" ?>
<!-- A carrier with A-law, session timers, hold, and keys by INFO. The test replaces the comment KEYS, and hangs up. -->
<scenario name="carrier">
  <send retrans="500"><![CDATA[
    INVITE sip:hubbub@[remote_ip]:[remote_port] SIP/2.0
    Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
    From: <sip:+15550101234@provider.test>;tag=carrier
    To: <sip:hubbub@provider.test>
    Call-ID: [call_id]
    CSeq: 1 INVITE
    Contact: <sip:carrier@[local_ip]:[local_port];transport=[transport]>
    Content-Type: application/sdp
    Supported: timer
    Session-Expires: 1800
    Content-Length: [len]

    v=0
    o=- 1 1 IN IP4 [media_ip]
    s=-
    c=IN IP4 [media_ip]
    t=0 0
    m=audio [media_port] RTP/AVP 18 8
    a=sendrecv
  ]]></send>
  <recv response="100" optional="true" />
  <recv response="200">
    <action><ereg regexp="Session-Expires: 1800;refresher=uac" search_in="msg" check_it="true" assign_to="match" /></action>
  </recv>
  <send><![CDATA[
    ACK sip:hubbub@[remote_ip]:[remote_port] SIP/2.0
    Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
    From: <sip:+15550101234@provider.test>;tag=carrier
    To: <sip:hubbub@provider.test>[peer_tag_param]
    Call-ID: [call_id]
    CSeq: 1 ACK
    Contact: <sip:carrier@[local_ip]:[local_port];transport=[transport]>
    Content-Length: [len]
  ]]></send>
  <send retrans="500"><![CDATA[
    INVITE sip:hubbub@[remote_ip]:[remote_port] SIP/2.0
    Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
    From: <sip:+15550101234@provider.test>;tag=carrier
    To: <sip:hubbub@provider.test>[peer_tag_param]
    Call-ID: [call_id]
    CSeq: 2 INVITE
    Contact: <sip:carrier@[local_ip]:[local_port];transport=[transport]>
    Content-Type: application/sdp
    Content-Length: [len]

    v=0
    o=- 1 2 IN IP4 [media_ip]
    s=-
    c=IN IP4 [media_ip]
    t=0 0
    m=audio [media_port] RTP/AVP 18 8
    a=inactive
  ]]></send>
  <recv response="100" optional="true" />
  <recv response="200">
    <action><ereg regexp="a=inactive" search_in="msg" check_it="true" assign_to="match" /></action>
  </recv>
  <send><![CDATA[
    ACK sip:hubbub@[remote_ip]:[remote_port] SIP/2.0
    Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
    From: <sip:+15550101234@provider.test>;tag=carrier
    To: <sip:hubbub@provider.test>[peer_tag_param]
    Call-ID: [call_id]
    CSeq: 2 ACK
    Contact: <sip:carrier@[local_ip]:[local_port];transport=[transport]>
    Content-Length: [len]
  ]]></send>
  <send retrans="500"><![CDATA[
    UPDATE sip:hubbub@[remote_ip]:[remote_port] SIP/2.0
    Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
    From: <sip:+15550101234@provider.test>;tag=carrier
    To: <sip:hubbub@provider.test>[peer_tag_param]
    Call-ID: [call_id]
    CSeq: 3 UPDATE
    Contact: <sip:carrier@[local_ip]:[local_port];transport=[transport]>
    Content-Type: application/sdp
    Supported: timer
    Session-Expires: 1800
    Content-Length: [len]

    v=0
    o=- 1 3 IN IP4 [media_ip]
    s=-
    c=IN IP4 [media_ip]
    t=0 0
    m=audio [media_port] RTP/AVP 18 8
    a=sendrecv
  ]]></send>
  <recv response="100" optional="true" />
  <recv response="200">
    <action><ereg regexp="a=sendrecv" search_in="msg" check_it="true" assign_to="match" /></action>
  </recv>
  <!-- KEYS -->
  <recv request="BYE" />
  <send><![CDATA[
    SIP/2.0 200 OK
    [last_Via:]
    [last_From:]
    [last_To:]
    [last_Call-ID:]
    [last_CSeq:]
    Content-Length: 0
  ]]></send>
  <Reference variables="match" />
</scenario>
