"""Results that have a report."""

import json
from html import escape
from typing import Any, Literal

from . import _native
from ._frames import decode
from .results import Verdict


class Document:
    """Prints as text, and shows as a page in notebooks."""

    _core: _native.Report | _native.Findings | _native.Answer

    def render(
        self, format: Literal["text", "markdown", "html"] = "text", *, show_values: bool = False
    ) -> str:
        """The report, with values hidden. As HTML it is one page with nothing to load."""
        return self._core.render(format, show_values)

    def data(self) -> dict[str, Any]:
        """The whole result as plain data, with the keys of the program's JSON."""
        return dict(json.loads(self._core.json()))

    @property
    def verdict(self) -> Verdict:
        """What failed, was not simulated, was cut short, and was assumed."""
        return decode(Verdict, self.data()["verdict"])

    def __repr__(self) -> str:
        return self.render()

    def _repr_html_(self) -> str:
        # A frame keeps the styles of the page out of the notebook.
        style = "width: 100%; height: 36rem; border: 0; resize: vertical"
        page = escape(self.render("html"))
        return f'<iframe sandbox title="Report" style="{style}" srcdoc="{page}"></iframe>'
