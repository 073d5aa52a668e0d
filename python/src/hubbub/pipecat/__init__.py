"""A Pipecat transport for Hubbub. It needs the extra `hubbub[pipecat]`."""

try:
    from hubbub.pipecat.transport import HubbubParams, HubbubTransport
except ModuleNotFoundError as error:
    if error.name not in ("pipecat", "loguru"):
        raise
    raise ModuleNotFoundError("hubbub.pipecat needs Pipecat: install hubbub with its extra [pipecat]") from error

__all__ = ["HubbubParams", "HubbubTransport"]
