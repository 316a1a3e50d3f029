"use strict";
{
