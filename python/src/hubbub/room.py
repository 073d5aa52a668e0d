"""A client's copy of its room."""

from hubbub.messages import Event, Json

CHANGES = frozenset({"participant_joined", "participant_updated", "participant_left", "room_updated"})
"""The events that advance a room's version."""


class Room:
    """The room that a client is in. It is current, so it can be ahead of the events that the program has read.

    Attributes:
        name: The room's name.
        info: The room's properties, such as `locked` and `recording`.
        participants: All participants, by their `id`.
        own_id: The `id` of the client's own participant.
        version: The version of the last change.
    """

    def __init__(self, joined: Json) -> None:
        self.info: Json = dict(joined["room"])
        self.name: str = self.info["name"]
        self.version: int = self.info.pop("version")
        self.own_id: str = joined["participant"]["id"]
        self.participants: dict[str, Json] = {one["id"]: one for one in self.info.pop("participants")}
        self.participants.setdefault(self.own_id, joined["participant"])

    @property
    def own(self) -> Json:
        """The client's own participant."""
        return self.participants[self.own_id]

    def is_own_departure(self, event: Event) -> bool:
        """Reports whether an event says that the client has left the room."""
        return event.name == "participant_left" and event.params["id"] == self.own_id

    def apply(self, change: Event) -> None:
        """Applies one of `CHANGES`."""
        params = change.params
        self.version = params["version"]
        match change.name:
            case "participant_joined" | "participant_updated":
                self.participants[params["participant"]["id"]] = params["participant"]
            case "participant_left":
                self.participants.pop(params["id"], None)
            case "room_updated":
                self.info = {key: value for key, value in params["room"].items() if key != "version"}

    def changes_since(self, earlier: "Room") -> list[Event]:
        """Returns the events that the client has missed since an earlier copy."""
        before = earlier.others()
        now = self.others()
        changes = [
            Event("participant_left", {"id": gone, "user": participant["user"], "reason": "left"})
            for gone, participant in before.items()
            if gone not in now
        ]
        for present, participant in now.items():
            if present not in before:
                changes.append(Event("participant_joined", {"participant": participant}))
            elif participant != before[present]:
                changes.append(Event("participant_updated", {"participant": participant}))
        if self.own != earlier.own:
            changes.append(Event("participant_updated", {"participant": self.own}))
        if self.info != earlier.info:
            changes.append(Event("room_updated", {"room": self.info}))
        return changes

    def others(self) -> dict[str, Json]:
        """Returns the participants other than the client's own, by their `id`."""
        return {key: participant for key, participant in self.participants.items() if key != self.own_id}
