import "../flyweb/publish";
